/**
 * Adds to a finding what the recorded requests say about it. A finding about a job gets the requests
 * with which each instance claimed that job. It also gets the errors that a server kept returning
 * meanwhile, and so does a stall.
 *
 * This is done after the verdict, and changes none. The new lines join the proof of a breach. Any
 * other finding gets them as its `evidence`, which the reports draw in the same way.
 */

import type { RunState } from '../../history/run-state.ts';
import type { JobAttempt } from '../../history/work-record.ts';
import type { ProofLine } from '../../model/duty.ts';
import type { CheckName } from '../../model/failures.ts';
import { processOf } from '../../model/life.ts';
import { list, span } from '../../model/phrases.ts';
import type { Nanos } from '../../model/time.ts';
import type { Finding, RepeatedError } from '../../model/verdict.ts';
import type { Handlers } from '../checkers/checker.ts';
import { attemptLines } from '../duties/delivery.ts';
import { claimOf } from './claims.ts';
import { RepeatedErrors } from './repeated-errors.ts';

/** The checks that find work that was done twice, or not at all. */
const CHECKS_OF_WORK: readonly CheckName[] = ['delivery', 'mutual-exclusion', 'once-per'];
/** Reports show only the first findings of a check, and a run may have a hundred. */
const MOST_FINDINGS = 10;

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
  /** The time of each milestone by its line. A missed recovery has no other mark of its end. */
  readonly #milestones = new Map<number, Nanos>();

  constructor(run: RunState) {
    this.#run = run;
    this.#errors = new RepeatedErrors(run);
    this.on = {
      ...this.#errors.on,
      milestone: ({ at }, line) => void this.#milestones.set(line, at),
    };
  }

  /**
   * @param findings those of one check
   * @param zero the moment from which reports count the times
   */
  addTo(findings: readonly Finding[], zero: Nanos): Finding[] {
    return findings.map((finding, index) =>
      index < MOST_FINDINGS ? this.#withEvidence(finding, zero) : finding,
    );
  }

  #withEvidence(finding: Finding, zero: Nanos): Finding {
    const run = this.#run;
    const isAboutWork = run.begin.work === true && CHECKS_OF_WORK.includes(finding.check);
    if (!isAboutWork && finding.check !== 'liveness') return finding;
    const attempts = isAboutWork
      ? finding.lines.flatMap((enterLine) => run.work.of({ enterLine }) ?? [])
      : [];
    const claims = attempts.flatMap((attempt) => claimOf(attempt, run));
    const repeatedErrors = this.#errors.between(...this.#timeOf(finding, attempts));
    if (claims.length === 0 && repeatedErrors.length === 0) return finding;
    const { breach } = finding;
    // The line of a repeated error replaces a plain line about the same request.
    const lines = [...repeatedErrors.map(errorLine), ...(breach?.proof ?? []), ...claims];
    const noun = run.begin.jobs ? 'job' : 'the work';
    return {
      ...finding,
      ...(repeatedErrors.length > 0 && { repeatedErrors }),
      ...(breach
        ? { breach: { ...breach, proof: inOrder(lines) } }
        : {
            evidence: {
              proof: inOrder([...lines, ...attempts.flatMap((one) => attemptLines(one, noun))]),
              zero,
            },
          }),
    };
  }

  /** The time that a finding is about. A stall without times began with the last hold before it. */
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
