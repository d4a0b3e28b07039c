/**
 * Recognises a lock that fails because it trusts the wall clocks of its clients. Some scenarios
 * step the clock of one contender, which may then take another's lease for expired. If the lock
 * first fails after such a step, the report names a missing precaution (use the server's clock),
 * and not a bug.
 */

import type { FaultSpan } from '../../history/fault-spans.ts';
import { lossOf } from '../../history/loss.ts';
import { isSafetyCheck } from '../../model/failures.ts';
import { effectsOf } from '../../model/fault-kinds.ts';
import { processOf } from '../../model/incarnation.ts';
import type { CheckResult, Finding } from '../../model/verdict.ts';
import { isDiagnosed } from './cause.ts';
import type { Facts } from './facts.ts';

/**
 * The line at which the failure was complete. An overlap is complete when the second holder enters.
 */
const failureLineOf = (finding: Finding): number =>
  isDiagnosed(finding) ? finding.overlap.entering.enterLine : Math.max(...finding.lines);

/**
 * Whether both holders of an overlap are in one process, so that no skew can explain it. This is
 * always false for a job queue, where a third instance with a wrong clock may take a job for
 * abandoned, and put it back for all workers.
 */
const sharesClock = (finding: Finding, { subject }: Facts['run']): boolean =>
  !subject.jobs &&
  isDiagnosed(finding) &&
  processOf(finding.overlap.inside.contender) === processOf(finding.overlap.entering.contender);

/** Whether the servers ended the first holder's lease, whose own clock was right. */
const hasExpiredOnServers = (finding: Finding, run: Facts['run']): boolean => {
  if (!isDiagnosed(finding)) return false;
  const { inside, entering } = finding.overlap;
  const loss = lossOf(inside, run);
  const hadRightClock = !run.faults.movedClockFor(processOf(inside.contender), 0, entering.enterAt);
  return hadRightClock && loss?.how === 'expired' && loss.at <= entering.enterAt;
};

/**
 * The faults that stepped the contenders' clocks, if the run has no other fault, the lock first
 * failed after one of them, and no bug was proved. Otherwise empty.
 */
export const skewBehind = (
  checks: readonly CheckResult[],
  { faults, run }: Facts,
): readonly FaultSpan[] => {
  if (faults.length === 0 || !faults.every(({ kind }) => effectsOf(kind).movesContenderClock)) {
    return [];
  }
  const failures = checks.flatMap(({ name, findings }) =>
    isSafetyCheck(name) ? findings.filter(({ counts }) => counts) : [],
  );
  // A breach is a bug whatever the clocks did.
  if (failures.length === 0 || failures.some(({ breach }) => breach)) return [];
  const firstFailureLine = Math.min(...failures.map(failureLineOf));
  const hasOtherCause = failures
    .filter((failure) => failureLineOf(failure) === firstFailureLine)
    .some((failure) => sharesClock(failure, run) || hasExpiredOnServers(failure, run));
  if (hasOtherCause) return [];
  return faults.filter(({ injectLine }) => injectLine < firstFailureLine);
};
