/**
 * Finds the precaution that would have prevented an overlap (two holders at once) of a lock that
 * has no proved bug. A precaution is an optional safeguard, and the report advises adding it:
 * - `no-validity-check`: the holder began its work with little or nothing left of its lease.
 * - `no-renewal`: the work outlasted a lease that nobody renewed.
 * - `no-lost-signal`: the holder could not renew its lease, and was not told to stop in time.
 *
 * Most of these overlaps have the class `overrun`, which means that the earlier lease had ended.
 */

import { leaseOf } from '../../history/held-key.ts';
import type { Hold } from '../../history/holds.ts';
import { NEVER } from '../../history/time-span.ts';
import type { PrecautionName } from '../../model/failures.ts';
import { effectsOf } from '../../model/fault-kinds.ts';
import { processOf } from '../../model/life.ts';
import type { Nanos } from '../../model/time.ts';
import { renewalInterval } from '../../model/tolerances.ts';
import { hasWatchedLease, holdUpsOf } from '../checkers/overlap/application-overlaps.ts';
import type { DiagnosedOverlap } from './cause.ts';
import type { Facts } from './facts.ts';

/**
 * Undefined if the history shows no missing precaution: for example, the lock renews, and stopped
 * without a fault.
 */
export const precautionBehind = (
  finding: DiagnosedOverlap,
  facts: Facts,
): PrecautionName | undefined => {
  const { cause, overlap } = finding;
  if (cause.kind === 'late-entry' || cause.kind === 'expired-grant') return 'no-validity-check';
  const { application, witness } = facts.run.begin;
  const isLateEntry = (hold: Hold): boolean =>
    (application ? hasWatchedLease(hold, facts.run) : witness !== undefined) &&
    (leaseOf(hold, facts.run)?.end ?? NEVER) <= hold.enterAt;
  if (finding.class === 'overrun' && [overlap.earlier, overlap.later].some(isLateEntry)) {
    return 'no-validity-check';
  }
  if (application) {
    return finding.class === 'overrun' ? precautionOfApplication(finding, facts) : undefined;
  }
  if (cause.kind === 'self-driven' && finding.class === 'overrun') {
    return precautionAfterLapse(finding, overlap.later.enterAt, facts);
  }
  if (cause.kind !== 'overrun') return undefined;
  const { hold, grant } = cause.earlier;
  const { lease = 0 } = facts.run.lock;
  // Most of the lease had gone before the work began, and a whole lease would have been enough.
  const isLate =
    grant.firstLeaseEnd - hold.enterAt < lease / 2 && hold.certainAt - hold.enterAt < lease;
  if (hold.enterAt >= cause.lostAt || (isLate && !facts.renews)) return 'no-validity-check';
  return cause.serverFreeze ? 'no-lost-signal' : precautionAfterLapse(finding, cause.lostAt, facts);
};

/**
 * For an application, whose lease was measured before the run. A holder that was only cut off from
 * its servers was still running, and could have watched the time.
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
  const { session } = run.lock;
  if (session === undefined) return undefined;
  if (run.faults.all.length === 0) return 'no-renewal';
  return hasLostRenewal(earlier, later.enterAt, renewalInterval(session), run)
    ? 'no-lost-signal'
    : undefined;
};

/**
 * Whether a fault broke the connections of a running holder, and ended only its renewal. The sign
 * is that its lock kept rivals out for more than `grace` after the fault.
 */
const hasLostRenewal = (
  { contender, enterAt }: Hold,
  lostAt: Nanos,
  grace: Nanos,
  { faults, pauses }: Facts['run'],
): boolean => {
  const copy = processOf(contender);
  const obstacles = faults
    .disturbing(copy, 'servers', enterAt, lostAt)
    .filter(({ kind }) => isBlocking(kind));
  const ofOwnLinks = faults.disturbing(copy, 'links', enterAt, lostAt);
  // A rival can ask only once the servers are back.
  const wasOutlived = obstacles.every(
    (fault) => lostAt - (ofOwnLinks.includes(fault) ? fault.injectAt : fault.healAt) > grace,
  );
  return obstacles.length > 0 && wasOutlived && pauses.longest(copy, enterAt, lostAt) < grace;
};

/** For a holder that entered in time, and whose lock ended at `lostAt`. */
const precautionAfterLapse = (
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
  const needsRenewal = !facts.renews && (timeout !== undefined || hiddenLease !== undefined);
  // A renewal would not have helped against a fault that lasts until the lease ends.
  if (
    needsRenewal &&
    !obstacles.some((fault) => isBlocking(fault.kind) && fault.healedAt >= lostAt)
  ) {
    return 'no-renewal';
  }
  return obstacles.length > 0 || earlier.lossReported ? 'no-lost-signal' : undefined;
};

/** Whether a fault of this kind stops renewals. Latency only delays them. */
const isBlocking = (kind: string): boolean => !effectsOf(kind).delaysLinks;
