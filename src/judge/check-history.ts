/**
 * The entry point of the judge. It needs nothing but the lines of a history, so it works the same
 * for a run that has just ended and for a file that is a year old.
 *
 * Each line goes to all checkers. Their results are then joined with the breaches, and compared
 * with what the scenario expects.
 */

import type { Damage } from '../history/damage.ts';
import { HistoryReader, type HistorySource } from '../history/read-history.ts';
import { RunState } from '../history/run-state.ts';
import type { EventOf } from '../model/event.ts';
import { type Expectation, NOTHING_VIOLATED } from '../model/expectation.ts';
import { CHECKS } from '../model/failures.ts';
import type { Begin } from '../model/stored/begin-line.ts';
import type { CallProfile } from '../model/stored/call-profile.ts';
import { subjectOfHistory } from '../model/subject.ts';
import type { Nanos } from '../model/time.ts';
import { type CheckResult, caveatsIn, type Finding, type RunResult } from '../model/verdict.ts';
import { type DiagnosedOverlap, isDiagnosed } from './cause/cause.ts';
import { Facts } from './cause/facts.ts';
import { withTiming } from './cause/fault-timing.ts';
import { diagnose } from './cause/without-fault.ts';
import { createCheckers } from './checkers/catalogue.ts';
import type { Checker } from './checkers/checker.ts';
import { EventDispatcher } from './checkers/event-dispatcher.ts';
import { GuardedChecker } from './checkers/guarded-checker.ts';
import type { LossFinding, StallFinding } from './checkers/hold-findings.ts';
import { DataCheck, discountedFailuresIn } from './data/data-check.ts';
import { breachesIn, withBreaches } from './duties/breaches.ts';
import { DeliveryCheck } from './duties/delivery.ts';
import { withRollCall } from './duties/hung-instance.ts';
import { OwnEnds } from './duties/own-ends.ts';
import { Evidence } from './evidence/evidence.ts';
import { type Remedy, remedyOf } from './explain/advice.ts';
import { Narrator } from './explain/narrator.ts';
import { seenAtEndOf } from './explain/seen-at-end.ts';
import { type Explanation, explainOverlap, explainWithoutOverlap } from './explain/why.ts';
import { jobTrialCheckers } from './jobs/job-trial.ts';
import {
  recoveryIn,
  remedyOfRecovery,
  resultOfRecovery,
  withRecovery,
} from './recovery/recovery-check.ts';
import { checksOfStoredWork } from './recovery/stored-work.ts';
import { WholeRunReader } from './recovery/whole-run.ts';
import { withLockAndJobs } from './recovery/with-lock-and-jobs.ts';
import { BlindSpot } from './verdict/blind-spot.ts';
import { decisiveOverlap } from './verdict/decisive-overlap.ts';
import { inconclusiveReasonsOf } from './verdict/inconclusive-reasons.ts';
import { type Judgement, judge } from './verdict/judge.ts';
import { machineStallOf } from './verdict/machine-stall.ts';
import { mistakesAmong } from './verdict/mistakes.ts';
import { withOnset } from './verdict/onset.ts';
import { redlockNodesOf } from './verdict/redlock-nodes.ts';
import { withoutRefutableFindings } from './verdict/refutable-findings.ts';

export interface Judged
  extends Omit<Judgement, 'failures'>,
    Pick<
      RunResult,
      | 'mistakes'
      | 'subject'
      | 'recovery'
      | 'seenAtEnd'
      | 'redlockNodes'
      | 'longestStall'
      | 'scripts'
    >,
    Explanation,
    Remedy {
  /** Undefined if the file does not start with `begin`. */
  readonly begin?: EventOf<'begin'>;
  readonly checks: readonly CheckResult[];
  readonly damage: readonly Damage[];
  /** The number of lines in the file. */
  readonly events: number;
}

/**
 * A run that plays trials of the data does not record who holds the lock, and a job trial does
 * not ask for that. In a run of `recovery`, recovery/lock-in-recovery.ts judges the lock.
 */
const judgesLock = ({ subject, begin }: RunState): boolean =>
  subject.kind !== 'data' && !begin.failover && !subject.jobs?.trial;

const checkersOf = (run: RunState): Checker[] => [
  ...(judgesLock(run) ? createCheckers(run, run.subject.jobs && [new DeliveryCheck(run)]) : []),
  ...jobTrialCheckers(run),
  ...(run.subject.checkedData !== 'none' && !run.begin.failover ? [new DataCheck(run)] : []),
];

/**
 * Creates everything that follows the lines of a history. Without `begin`, there are no checkers.
 * `blindSpot` notes when the proxy failed to record queries.
 */
const observersOf = (begin: Begin | undefined) => {
  const run = new RunState(begin);
  const dispatcher = new EventDispatcher(run);
  const facts = new Facts(run);
  const blindSpot = new BlindSpot(run);
  const evidence = new Evidence(run);
  const ownEnds = new OwnEnds(run);
  for (const { on } of [ownEnds, blindSpot, evidence]) {
    dispatcher.add(on);
  }
  const checkers = begin
    ? checkersOf(run).map((checker) => new GuardedChecker(checker, dispatcher))
    : [];
  return {
    dispatcher,
    checkers,
    facts,
    blindSpot,
    evidence,
    ownEnds,
  };
};

/** `expectation` overrides the one in the history. The history is read once, line by line. */
export const checkHistory = async (
  source: HistorySource,
  expectation?: Expectation,
): Promise<Judged> => {
  const reader = new HistoryReader(source);
  let begin: EventOf<'begin'> | undefined;
  let profile: CallProfile | undefined;
  // These observers take any lines that come before `begin`, and are replaced when it arrives.
  let observers = observersOf(undefined);
  let wholeRun: WholeRunReader | undefined;
  let endAt: Nanos = 0;
  await reader.read((event, line) => {
    endAt = Math.max(endAt, event.at);
    if (event.type === 'begin' && !begin) {
      begin = event;
      observers = observersOf(begin);
      wholeRun = WholeRunReader.of(begin);
    }
    wholeRun?.see(event, line);
    if (event.type === 'call-profile') profile = event.profile;
    // The experiment of the roll call kills instances, which is no part of the scenario. So its
    // lines are evidence for the roll call alone. Replies and output are also kept for the report,
    // where they change no verdict.
    const { rollCall } = observers.facts.run;
    if (!rollCall.isExperimenting) {
      observers.dispatcher.dispatch(event, line);
      return;
    }
    rollCall.see(event, line);
    if (event.type === 'reply') observers.evidence.on.reply?.(event, line);
    if (event.type === 'printed') observers.evidence.on.printed?.(event, line);
  });
  const { dispatcher, checkers, facts, blindSpot, evidence } = observers;
  dispatcher.end();
  // A breach may be proved by the absence of a line, such as a release that never came. So breaches
  // are sought only if the file is undamaged, or merely ends early (`no-end`) or in the middle of a
  // line (`torn`).
  const isWhole = reader.damage.every(({ kind }) => kind === 'no-end' || kind === 'torn');
  const breaches = blindSpot.keepReliable(
    isWhole && judgesLock(facts.run) ? breachesIn(facts.run) : [],
  );
  const rawResults: CheckResult[] = [];
  for (const checker of checkers) rawResults.push(checker.conclude(dispatcher.lastAt, rawResults));
  const reasons = inconclusiveReasonsOf(facts.run);
  const recovery = recoveryIn(facts.run, reasons, isWhole);
  // A checker knows nothing of missing lines, duties or causes. They are added here, and the
  // results are final from then on.
  const checksOfCheckers = rawResults.map((result) => {
    // Discount the findings that a missing line or an unrecorded query could refute.
    const reliable = blindSpot.reliablePartOf(withoutRefutableFindings(result, reader.holes));
    const check = withRollCall(withBreaches(reliable, breaches), facts.run.rollCall);
    const findings = check.findings.map((finding) =>
      withOnset(withTiming(diagnose(finding, facts), facts.run), facts.run),
    );
    return { ...check, findings };
  });
  const checks = [
    ...withRecovery(checksOfCheckers, recovery),
    ...checksOfStoredWork(facts.run),
  ].map((check) => ({
    ...observers.ownEnds.addTo(check),
    decides: CHECKS[check.name].decides,
  }));
  const input = { checks, damage: reader.damage, ...reasons };
  const { failures, ...judgement } = judge(
    input,
    expectation ?? begin?.expectation ?? NOTHING_VIOLATED,
  );
  const mistakes = failures &&
    begin?.reference && {
      mistakes: mistakesAmong(failures, checks, begin.reference.expectation, facts),
    };
  const narrator = new Narrator(facts);
  const decisive = decisiveOverlap(checks);
  const overlap = decisive && isDiagnosed(decisive) ? decisive : undefined;
  const recoveryResult = resultOfRecovery(recovery, facts.run);
  const judged = {
    ...judgement,
    ...mistakes,
    ...((judgement.verdict === 'unavailable' &&
      remedyOfRecovery(recovery, recoveryResult?.recovery)) ||
      remedyOf({ ...judgement, ...mistakes, checks }, overlap, facts)),
    checks,
  };
  const explanation = overlap
    ? explainOverlap(overlap, judged, narrator)
    : (recoveryResult ?? {
        outcome: explainWithoutOverlap(judged, narrator),
      });
  const needsExplanation = judged.causeUnknown || Boolean(judged.mistakes?.length);
  const isExplained = breaches.length > 0 || judged.precaution !== undefined || !needsExplanation;
  const publish = (findings: readonly Finding[]): Finding[] =>
    evidence
      .addTo(findings, narrator.start, isExplained)
      .map((finding) => published(finding, narrator));
  const result = {
    ...judged,
    checks: checks.map((check) => ({
      ...check,
      findings: publish(check.findings),
    })),
    unexpected: publish(judgement.unexpected),
    ...explanation,
    outcome: [
      ...explanation.outcome,
      // Some findings fail no check, but the user should hear of them, such as an overdue job.
      ...[...caveatsIn(checks), ...discountedFailuresIn(checks)].map(
        ({ text, why }) => `${text} That does not count: ${why}.`,
      ),
    ],
  };
  return {
    ...redlockNodesOf(facts.run),
    ...scriptsOf(facts.run),
    ...machineStallOf(result, facts.run),
    ...seenAtEndOf(facts.run, endAt, reader.damage),
    ...(begin && { begin, subject: subjectOfHistory(facts.run.subject, profile) }),
    ...withLockAndJobs(result, isWhole ? wholeRun?.conclude() : undefined, publish),
    damage: reader.damage,
    events: reader.count,
  };
};

/** They show which library a lock is made with. */
const scriptsOf = ({ traffic }: RunState): Pick<RunResult, 'scripts'> => {
  const shapes = new Set(traffic.all.flatMap(({ shape, meaning }) => (meaning ? shape : [])));
  const scripts = [...shapes].flatMap((shape) => /^script (\w+)/.exec(shape)?.[1] ?? []).sort();
  return scripts.length > 0 ? { scripts } : {};
};

/**
 * A finding as it is stored and reported: without the fields that only the judge needs, and with
 * the moment from which the times in its proof are counted (`zero`, by default the start of the
 * workload).
 */
const published = (
  {
    overlap,
    loss,
    cause,
    lasts,
    hasWorkLeft,
    ...finding
  }: StallFinding & Partial<DiagnosedOverlap & LossFinding>,
  { start }: Narrator,
): Finding =>
  finding.breach
    ? { ...finding, breach: { ...finding.breach, zero: finding.breach.zero ?? start } }
    : finding;
