/**
 * Checks that no two holders meet in a run of `recovery`. Such a run records only a sample of the
 * queries, and may not have measured the lease. So no rule is applied that rests on the absence of a
 * query, and an overlap is a bug only if its proof needs neither.
 */

import { hasSessions } from '../../history/failover/commands.ts';
import type { RunState } from '../../history/run-state.ts';
import { NEVER } from '../../history/time-span.ts';
import { SHORTEST_LEASE } from '../../model/application.ts';
import { type Expectation, holds, mayViolate } from '../../model/expectation.ts';
import { isInterruption } from '../../model/failovers.ts';
import { processOf } from '../../model/incarnation.ts';
import { keyInProse, plural, span } from '../../model/phrases.ts';
import type { RecoveryOverlap } from '../../model/stored/recovery-result.ts';
import { millisToNanos, type Nanos } from '../../model/time.ts';
import { BUSY_DELAY } from '../../model/tolerances.ts';
import type { CheckResult, Finding } from '../../model/verdict.ts';
import { type DiagnosedOverlap, isDiagnosed } from '../cause/cause.ts';
import type { Facts } from '../cause/facts.ts';
import { diagnose } from '../cause/without-fault.ts';
import { MOST_FINDINGS } from '../checkers/checker.ts';
import { isOverlap } from '../checkers/hold-findings.ts';
import { absorptionOf } from '../checkers/safety/safeguards.ts';
import { findingOf } from '../duties/proof.ts';
import { stepDownInTime } from '../duties/step-down.ts';
import { remedyOf } from '../explain/advice.ts';
import { decisiveOverlap } from '../verdict/decisive-overlap.ts';
import { violationInWords } from '../verdict/expectation-in-words.ts';
import { mistakesAmong } from '../verdict/mistakes.ts';
import type { WholeRun } from './whole-run.ts';

export interface JudgedLock {
  readonly overlap: RecoveryOverlap;
  /** Present only for a proved bug, which fails the run. */
  readonly bug?: { readonly check: CheckResult; readonly mistakes: readonly string[] };
}

const TWO_LOOPS =
  'A leader that is elected again may have started a second loop of work. Stop the work of one term before the next begins, and ignore the events of a campaign that has ended.';

const ERROR_AS_GRANT =
  'No replica had taken over by then. Check that your lock takes no error or timeout for a grant.';

const firstFaultAt = ({ faults }: RunState): Nanos => faults.all[0]?.injectAt ?? NEVER;

/** From here on, the test heals the servers and replaces instances. */
const endOfFailover = ({ rollCall }: RunState): Nanos => rollCall.step('overdue')?.at ?? NEVER;

/** A program that has no lock may work on one key twice at once, with or without a fault. */
const overlapsByDesign = (overlaps: readonly Finding[], run: RunState): boolean => {
  const { subject, contract } = run;
  const claimsLock = !subject.isSelfDriven || contract.leader || subject.foundLock;
  return !claimsLock && overlaps.some(({ from = 0 }) => from < firstFaultAt(run));
};

const instancesOf = ({ contenders }: Finding): string[] => [...new Set(contenders.map(processOf))];

const isLeaderBesideItself = (overlap: Finding, { contract }: RunState): boolean =>
  contract.leader === true && instancesOf(overlap).length === 1;

/** An interruption leaves the server alone, so it ends only a lock that belongs to a connection. */
const mayLoseLock = ({ begin }: RunState): boolean =>
  !isInterruption(begin.failover) || begin.endsWithConnection === true;

/** How a correct lock fares. */
const referenceFor = (run: RunState): Expectation =>
  mayLoseLock(run)
    ? mayViolate('mutual-exclusion', 'the failover may have ended the lock')
    : holds('a holder that cannot reach its server leaves by itself');

/** Whether the evidence for the cause of this overlap is as complete as in any other run. */
const isFullyRecorded = ({ cause }: DiagnosedOverlap, { subject, traffic }: RunState): boolean =>
  cause.kind === 'error-as-grant' ||
  (!subject.isSelfDriven && !traffic.all.some(({ topic, omitted }) => topic === 'lock' && omitted));

const overlapInWords = (overlap: Finding, count: number, run: RunState): string => {
  const [first, second] = instancesOf(overlap);
  if (second && run.subject.leadership.showsOnlyElections) {
    return `by their logs, ${first} and ${second} were both the leader`;
  }
  const key = keyInProse(overlap.key ?? '');
  const length = span(overlap.from ?? 0, overlap.to ?? 0);
  const who = second
    ? `${first} and ${second} worked on ${key} at once`
    : `${first} worked on ${key} twice at once`;
  const what = isLeaderBesideItself(overlap, run) ? `the leader ${who}` : who;
  // The check keeps no more findings than that.
  if (count >= MOST_FINDINGS) return `${what}, at least ${MOST_FINDINGS} times`;
  return count > 1 ? `${what}, ${plural(count, 'time')}` : `${what}, for ${length}`;
};

const staleLeaderIn = (run: RunState, text: string): JudgedLock | undefined => {
  const [accusation] = [...stepDownInTime(run)].filter((found) => found !== undefined);
  const finding = accusation && findingOf(accusation, run);
  if (!finding || (finding.to ?? 0) > endOfFailover(run)) return undefined;
  const measured = { what: 'the former leader', value: 'kept leading' };
  return {
    overlap: { class: 'bug', text },
    bug: {
      check: { name: finding.check, verdict: 'fail', measured, values: {}, findings: [finding] },
      mistakes: [violationInWords(finding)],
    },
  };
};

/**
 * Whether the overlap is certain, and is set aside only because its cause is unknown. Elsewhere
 * that makes the run inconclusive, but here it must not pass for a clean recovery. That is usual for
 * an application whose lease was not measured.
 */
const isUnexplained = (finding: Finding, run: RunState): boolean => {
  if (!isOverlap(finding) || finding.counts) return false;
  const { earlier, later } = finding.overlap;
  const isOfUnknownLease = finding.class === 'overrun' && run.subject.holdsAreCalls;
  const pause = run.pauses.longest(processOf(earlier.contender), earlier.enterAt, later.enterAt);
  return (
    (finding.class === 'undetermined' || isOfUnknownLease) &&
    absorptionOf([earlier, later], run) === undefined &&
    pause < millisToNanos(SHORTEST_LEASE)
  );
};

/** Until a replica takes over, no second server can have granted the lock. */
const judgeUnexplained = ({ from = 0 }: Finding, text: string, run: RunState): RecoveryOverlap => {
  const { begin, servers } = run;
  if (isInterruption(begin.failover)) {
    return { class: mayLoseLock(run) ? 'limit' : 'cause-unknown', text };
  }
  // These servers lose no lock, but a session may expire before its holder can know.
  if (hasSessions(begin)) return { class: 'cause-unknown', text };
  // A promotion is seen a little late.
  return servers.promotions.some(({ at }) => at - BUSY_DELAY <= from)
    ? { class: 'limit', text }
    : { class: 'cause-unknown', text, advice: ERROR_AS_GRANT };
};

const judgeDiagnosed = (
  decisive: DiagnosedOverlap,
  check: CheckResult,
  text: string,
  facts: Facts,
): JudgedLock => {
  const { run } = facts;
  const checks = [check];
  const mistakes = mistakesAmong(check.findings, checks, referenceFor(run), facts);
  if (mistakes.length === 0) return { overlap: { class: 'limit', text } };
  const remedy = remedyOf({ asExpected: false, mistakes, checks }, decisive, facts);
  const advice = remedy.advice === undefined ? {} : { advice: remedy.advice };
  if (remedy.precaution) return { overlap: { class: 'precaution', text, ...advice } };
  if (remedy.causeUnknown || !isFullyRecorded(decisive, run)) {
    return { overlap: { class: 'cause-unknown', text } };
  }
  return { overlap: { class: 'bug', text, ...advice }, bug: { check, mistakes } };
};

/** Undefined if no overlap is to be reported. */
export const judgeLock = ({ facts, exclusion }: WholeRun): JudgedLock | undefined => {
  const { run } = facts;
  const seen = exclusion.findings.filter(({ from = 0 }) => from < endOfFailover(run));
  if (overlapsByDesign(seen, run)) return undefined;
  const findings = seen.filter(({ counts }) => counts).map((finding) => diagnose(finding, facts));
  const check = { ...exclusion, findings };
  const unexplained = seen.filter(
    (finding) => (finding.from ?? 0) > firstFaultAt(run) && isUnexplained(finding, run),
  );
  const decisive = decisiveOverlap([check]) ?? unexplained[0];
  if (!decisive) return undefined;
  const alike = [...findings, ...unexplained].filter(
    (finding) => instancesOf(finding).sort().join() === instancesOf(decisive).sort().join(),
  );
  const text = overlapInWords(decisive, alike.length, run);
  const staleLeader = staleLeaderIn(run, text);
  if (staleLeader) return staleLeader;
  // No server can make one process lead twice, so that is never a limit.
  if (isLeaderBesideItself(decisive, run)) {
    return { overlap: { class: 'cause-unknown', text, advice: TWO_LOOPS } };
  }
  if (isDiagnosed(decisive)) return judgeDiagnosed(decisive, check, text, facts);
  return { overlap: judgeUnexplained(decisive, text, run) };
};
