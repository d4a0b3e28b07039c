/**
 * Adds to a finding what the recorded queries say about it. A finding about a job gets the queries
 * with which each instance claimed that job. Findings about a job or a stall get the errors that a
 * server kept returning meanwhile. Any failure without a proof gets the faults, and each instance's
 * last commands and last printed error.
 *
 * This is done after the verdict, and changes none. The new lines join the proof of a breach. Any
 * other finding gets them as its `evidence`, which the reports draw in the same way.
 */

import type { RunState } from '../../history/run-state.ts';
import type { TimeSpan } from '../../history/time-span.ts';
import type { JobAttempt } from '../../history/work-record.ts';
import { CHECKS, type CheckName } from '../../model/failures.ts';
import { processOf } from '../../model/incarnation.ts';
import { list, span } from '../../model/phrases.ts';
import type { ProofLine } from '../../model/stored/breach.ts';
import type { Nanos } from '../../model/time.ts';
import { SAMPLING_DELAY } from '../../model/tolerances.ts';
import type { Finding, RepeatedError } from '../../model/verdict.ts';
import type { Handlers } from '../checkers/checker.ts';
import { attemptLines } from '../duties/delivery.ts';
import { claimOf } from './claims.ts';
import { enterLinesAt, lastCommands, lastFaults } from './last-steps.ts';
import { RepeatedErrors } from './repeated-errors.ts';

/** The checks that find work that was done twice, or not at all. */
const CHECKS_OF_WORK: readonly CheckName[] = ['delivery', 'mutual-exclusion', 'once-per'];
/** Reports show only the first findings of a check, and a run may have a hundred. */
const MAX_FINDINGS_WITH_EVIDENCE = 10;
const INSTANCES_SHOWN = 3;

/**
 * Two checks are left out: `data` has proofs of its own, and a missed threshold has no single
 * moment.
 */
const isFailureOfLock = ({ counts, check }: Finding): boolean =>
  counts && CHECKS[check].harm !== undefined && check !== 'data' && check !== 'thresholds';

const errorLine = (repeated: RepeatedError): ProofLine => {
  const { error, count, isSample, contenders, from, to, example } = repeated;
  const times = `${isSample ? 'at least ' : ''}${count.toLocaleString('en-US')} times`;
  return {
    ...example,
    outcome: `${error}; ${list(contenders)} got this error ${times} in ${span(from, to)}`,
  };
};

/** Sorted by time. Of two lines about the same event, the earlier in `lines` stays. */
const inOrder = (lines: readonly ProofLine[]): ProofLine[] =>
  lines
    .filter(({ line }, index) => lines.findIndex((other) => other.line === line) === index)
    .toSorted((one, other) => one.at - other.at);

export class Evidence {
  readonly on: Handlers;
  readonly #run: RunState;
  readonly #errors: RepeatedErrors;
  /**
   * The time of each `milestone` event, by its line. If the lock did not recover in time, only such
   * an event marks the end of the finding.
   */
  readonly #milestones = new Map<number, Nanos>();
  readonly #printedErrors: ProofLine[] = [];

  constructor(run: RunState) {
    this.#run = run;
    this.#errors = new RepeatedErrors(run);
    this.on = {
      ...this.#errors.on,
      milestone: ({ at }, line) => void this.#milestones.set(line, at),
      printed: ({ at, instance, text }, line) =>
        void this.#printedErrors.push({ at, line, actor: instance, text: `prints: ${text}` }),
    };
  }

  /**
   * @param findings the findings of one check
   * @param zero the moment from which reports count the times
   * @param isExplained the run's failure has a proof, or is a limit or a missing precaution
   */
  addTo(findings: readonly Finding[], zero: Nanos, isExplained: boolean): Finding[] {
    return findings.map((finding, index) => {
      // The finding of an instance that is stuck after a failover brings all its lines.
      if (finding.evidence) return { ...finding, evidence: { ...finding.evidence, zero } };
      const getsEvidence = index < MAX_FINDINGS_WITH_EVIDENCE && !this.#run.begin.failover;
      return getsEvidence ? this.#withEvidence(finding, zero, isExplained) : finding;
    });
  }

  #withEvidence(finding: Finding, zero: Nanos, isExplained: boolean): Finding {
    const run = this.#run;
    const { breach, check } = finding;
    const isAboutWork = run.subject.isSelfDriven && CHECKS_OF_WORK.includes(check);
    const needsLastSteps = !isExplained && !breach && isFailureOfLock(finding);
    const getsEvidence = isAboutWork || check === 'liveness' || needsLastSteps;
    if (!getsEvidence) return finding;
    const attempts = isAboutWork
      ? finding.lines.flatMap((enterLine) => run.work.of({ enterLine }) ?? [])
      : [];
    const [from, to] = this.#timeOf(finding, attempts);
    const repeatedErrors = this.#errors.between(from, to);
    const noun = run.subject.jobs ? 'job' : 'the work';
    const claims = attempts.flatMap((attempt) => claimOf(attempt, run));
    const circumstances = [
      ...(needsLastSteps ? this.#lastSteps(finding, { from, to }) : []),
      ...(needsLastSteps || breach ? this.#lastPrintedErrors(finding, to) : []),
    ];
    if (claims.length + repeatedErrors.length + circumstances.length === 0) return finding;
    // The line of a repeated error replaces a plain line about the same query.
    const proof = inOrder([
      ...repeatedErrors.map(errorLine),
      ...(breach?.proof ?? []),
      ...claims,
      ...(breach ? [] : attempts.flatMap((attempt) => attemptLines(attempt, noun))),
      ...circumstances,
    ]);
    return {
      ...finding,
      ...(repeatedErrors.length > 0 && { repeatedErrors }),
      ...(breach ? { breach: { ...breach, proof } } : { evidence: { proof, zero } }),
    };
  }

  #instancesOf({ contenders }: Finding): string[] {
    const concerned = contenders.length > 0 ? contenders : this.#run.begin.contenders;
    return [...new Set(concerned.map(processOf))].slice(0, INSTANCES_SHOWN);
  }

  #lastSteps(finding: Finding, time: TimeSpan): ProofLine[] {
    const run = this.#run;
    // Show the steps only up to the start of an overlap, or until the test gave up on a stall. The
    // stall may end with the healing, and the commands that succeed from then on say nothing about
    // it.
    const isOverlap = finding.check === 'mutual-exclusion';
    const gaveUpAt = run.stallWaits.gaveUpAt.find((at) => time.from <= at && at <= time.to);
    const to = (isOverlap ? finding.from : gaveUpAt) ?? time.to;
    return [
      ...lastFaults(to, run),
      ...this.#instancesOf(finding).flatMap((instance) =>
        lastCommands(instance, { ...time, to }, run),
      ),
      ...enterLinesAt(finding.lines, run),
    ];
  }

  #lastPrintedErrors(finding: Finding, until: Nanos): ProofLine[] {
    return this.#instancesOf(finding).flatMap(
      (instance) =>
        this.#printedErrors.findLast(
          ({ actor, at }) => actor === instance && at <= until + SAMPLING_DELAY,
        ) ?? [],
    );
  }

  /**
   * The time span that a finding is about. If a stall has no `from`, it counts from the last hold
   * before it.
   */
  #timeOf(
    { from, to, lines, contenders }: Finding,
    attempts: readonly JobAttempt[],
  ): [from: Nanos, to: Nanos] {
    const end = to ?? this.#milestones.get(Math.max(...lines)) ?? Number.POSITIVE_INFINITY;
    const processes = contenders.map(processOf);
    const lastHold = this.#run.holds.all.findLast(
      ({ contender, enterAt }) =>
        enterAt < end && (processes.length === 0 || processes.includes(processOf(contender))),
    );
    const start = from ?? lastHold?.enterAt ?? 0;
    return [Math.min(start, ...attempts.map(({ began }) => began.at)), end];
  }
}
