/**
 * Finds the precaution that would have prevented an overlap of a lock that has no proved bug:
 * - `no-validity-check`: the holder began its work with little or nothing left of its lease.
 * - `no-renewal`: the work outlasted a lease that nobody renewed.
 * - `no-lost-signal`: the holder could not renew its lease, and was not told to stop in time.
 */

import { leaseOf } from '../../history/held-key.ts';
import type { Hold } from '../../history/hold.ts';
import { NEVER } from '../../history/time-span.ts';
import type { PrecautionName } from '../../model/failures.ts';
import { effectsOf } from '../../model/fault-kinds.ts';
import { processOf } from '../../model/incarnation.ts';
import type { Nanos } from '../../model/time.ts';
import { renewalInterval } from '../../model/tolerances.ts';
import type { CheckResult } from '../../model/verdict.ts';
import { hasWatchedLease, holdUpsOf } from '../checkers/overlap/application-overlaps.ts';
import type { DiagnosedOverlap } from './cause.ts';
import type { Facts } from './facts.ts';

/**
 * Undefined if the history shows no missing precaution. For example, a lock that does renew may
 * have stopped renewing without any fault.
 */
export const precautionBehind = (
  finding: DiagnosedOverlap,
  facts: Facts,
): PrecautionName | undefined => {
  const { cause, overlap } = finding;
  // In both of these, the lease was over before the work began.
  if (cause.kind === 'late-entry' || cause.kind === 'expired-grant') return 'no-validity-check';
  // A user's service records no grants, so a late entry shows only in the lease that the test saw
  // on the servers.
  const { kind } = facts.run.subject;
  const isMeasured = kind === 'measured-application';
  const isLeaseSeen = (hold: Hold): boolean =>
    isMeasured ? hasWatchedLease(hold, facts.run) : kind === 'observed-service';
  const enteredAfterLease = (hold: Hold): boolean =>
    isLeaseSeen(hold) && (leaseOf(hold, facts.run)?.end ?? NEVER) <= hold.enterAt;
  if (finding.class === 'overrun' && [overlap.earlier, overlap.later].some(enteredAfterLease)) {
    return 'no-validity-check';
  }
  if (isMeasured) {
    return finding.class === 'overrun' ? precautionOfApplication(finding, facts) : undefined;
  }
  // Self-driven programs report only when they enter and leave, so the start of the later hold
  // stands for the end of the lease.
  if (cause.kind === 'self-driven' && finding.class === 'overrun') {
    return precautionAfterLeaseEnd(finding, overlap.later.enterAt, facts);
  }
  if (cause.kind !== 'overrun') return undefined;
  const { hold, grant } = cause.earlier;
  const { lease = 0 } = facts.run.lock;
  const leaseLeftAtEntry = grant.firstLeaseEnd - hold.enterAt;
  const workTime = hold.certainAt - hold.enterAt;
  // Most of the lease had gone before the work began, and a whole lease would have been enough.
  const enteredLateInLease = leaseLeftAtEntry < lease / 2 && workTime < lease;
  if (hold.enterAt >= cause.lostAt || (enteredLateInLease && !facts.renews))
    return 'no-validity-check';
  // While all servers are frozen, no renewal can succeed, and the holder can only be told to stop.
  return cause.serverFreeze
    ? 'no-lost-signal'
    : precautionAfterLeaseEnd(finding, cause.lostAt, facts);
};

/**
 * The precaution that an application lacks. If a fault held a holder up, a precaution helps only
 * where that fault was a cut of its links: the holder was then still running, and could have
 * watched the time.
 */
const precautionOfApplication = (
  { overlap: { earlier, later } }: DiagnosedOverlap,
  { run }: Facts,
): PrecautionName | undefined => {
  const holdUpFaults = holdUpsOf(earlier, later, run);
  if (holdUpFaults.length > 0) {
    return holdUpFaults.every(({ kind }) => effectsOf(kind).cutsLinks)
      ? 'no-lost-signal'
      : undefined;
  }
  const { session: measuredLease } = run.lock;
  if (measuredLease === undefined) return undefined;
  if (run.faults.all.length === 0) return 'no-renewal';
  return hasLostRenewal(earlier, later.enterAt, renewalInterval(measuredLease), run)
    ? 'no-lost-signal'
    : undefined;
};

/**
 * Whether a fault stopped the renewals of a running holder, but left its lock in place. The sign is
 * that the lock kept rivals out for more than `grace` after the fault.
 */
const hasLostRenewal = (
  { contender, enterAt }: Hold,
  lostAt: Nanos,
  grace: Nanos,
  { faults, pauses }: Facts['run'],
): boolean => {
  const instance = processOf(contender);
  const obstacles = faults
    .disturbing(instance, 'servers', enterAt, lostAt)
    .filter(({ kind }) => stopsRenewals(kind));
  const faultsOfOwnLinks = faults.disturbing(instance, 'links', enterAt, lostAt);
  // After a fault of the holder's own links, a rival can ask at once. After a fault of the servers,
  // it can ask only from their healing on.
  const lockOutlivedFaults = obstacles.every(
    (fault) => lostAt - (faultsOfOwnLinks.includes(fault) ? fault.injectAt : fault.healAt) > grace,
  );
  return (
    obstacles.length > 0 && lockOutlivedFaults && pauses.longest(instance, enterAt, lostAt) < grace
  );
};

/**
 * For work that is due once in each period: whether each surplus job began while an instance was
 * still at work on an earlier one, and cut off from its servers. That instance could not renew its
 * claim, so the scheduler gave its job to another. The two jobs are in different periods, and so
 * are no overlap, but they lack the same precaution: `no-lost-signal`.
 */
export const areRepeatsOfCutOffWork = (checks: readonly CheckResult[], { run }: Facts): boolean => {
  const repeats = checks.flatMap(({ name, findings }) =>
    name === 'once-per' ? findings.filter(({ counts }) => counts) : [],
  );
  const wasCutOff = ({ contender, enterAt }: Hold, until: Nanos): boolean =>
    run.faults
      .disturbing(processOf(contender), 'links', enterAt, until)
      .some(({ kind }) => effectsOf(kind).cutsLinks);
  const cutOffHolds = repeats.map(({ key, contenders, from = 0 }) =>
    run.holds.all.find(
      (hold) =>
        // The check also reports a period without any job. That finding names no contender, and is
        // no repeat.
        contenders.length > 0 &&
        hold.key === key &&
        hold.enterAt < from &&
        from < hold.endAt &&
        wasCutOff(hold, from),
    ),
  );
  // One job that was given to another instance explains only one repeat.
  return new Set(cutOffHolds.filter((hold) => hold !== undefined)).size === repeats.length;
};

/** The missing precaution of a holder that entered in time, and whose lock ended at `lostAt`. */
const precautionAfterLeaseEnd = (
  { overlap: { earlier } }: DiagnosedOverlap,
  lostAt: Nanos,
  facts: Facts,
): PrecautionName | undefined => {
  const { timeout, hiddenLease } = facts.run.lock;
  const obstacles = facts.run.faults.disturbing(
    earlier.contender,
    'servers',
    earlier.enterAt,
    lostAt,
  );
  const canExpire = timeout !== undefined || hiddenLease !== undefined;
  const needsRenewal = !facts.renews && canExpire;
  // A renewal would not have helped against a fault that lasts until the lease ends.
  if (
    needsRenewal &&
    !obstacles.some((fault) => stopsRenewals(fault.kind) && fault.healedAt >= lostAt)
  ) {
    return 'no-renewal';
  }
  return obstacles.length > 0 || earlier.lossReported ? 'no-lost-signal' : undefined;
};

/** Latency only delays renewals. */
const stopsRenewals = (kind: string): boolean => !effectsOf(kind).delaysLinks;
