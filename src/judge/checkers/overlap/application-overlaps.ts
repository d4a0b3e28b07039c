/**
 * Classifies and excuses an overlap in an application, whose lock the test does not control.
 *
 * The main question is whether the earlier holder's lease can have ended (`overrun`), or was still
 * running (`split-brain`). If the test cannot watch the lease on the servers, it uses the length
 * that it measured before the run, `lock.session`.
 */

import type { FaultSpan } from '../../../history/fault-spans.ts';
import { leaseOf } from '../../../history/held-key.ts';
import type { Hold } from '../../../history/hold.ts';
import type { RunState } from '../../../history/run-state.ts';
import type { OverlapClass } from '../../../model/failures.ts';
import { canEndLeases, effectsOf } from '../../../model/fault-kinds.ts';
import { processOf } from '../../../model/incarnation.ts';
import type { Nanos } from '../../../model/time.ts';
import { leastRemaining, renewalInterval } from '../../../model/tolerances.ts';
import { faultsHoldingUp } from '../hold-ups.ts';
import { earliestGrantOf } from './earliest-grant.ts';
import { classOfUnseen } from './inferred-class.ts';
import { classOfService, excuseOfService, expiredHoldOf } from './service-overlaps.ts';

/** The faults that kept the holder's instance from renewing its lock at this moment. */
const holdUpsAt = ({ contender }: Hold, at: Nanos, run: RunState): readonly FaultSpan[] =>
  faultsHoldingUp(processOf(contender), run).filter(
    ({ kind, injectAt, healedAt }) =>
      effectsOf(kind).stallsHolder && injectAt <= at && at <= healedAt,
  );

/**
 * The faults after which this hold may be relying on a lock that has ended. An instance that stayed
 * at work through a fault, as a leader does, has one lease after the healing to notice its loss. An
 * instance that left in time must ask for the lock again, so it has no such excuse.
 */
const faultsLeavingStale = ({ contender, enterAt }: Hold, run: RunState): readonly FaultSpan[] => {
  const { session } = run.lock;
  if (session === undefined) return [];
  const instance = processOf(contender);
  // The instance stayed inside under the fault for long enough to miss a renewal.
  const workedThrough = ({ provedAt, healAt }: FaultSpan): boolean =>
    run.holds.all.some(
      (hold) =>
        processOf(hold.contender) === instance &&
        hold.enterAt < healAt &&
        Math.min(hold.endAt, healAt) - provedAt > renewalInterval(session),
    );
  return faultsHoldingUp(instance, run).filter(
    (fault) =>
      effectsOf(fault.kind).stallsHolder &&
      fault.injectAt < enterAt &&
      enterAt < fault.healedAt + session &&
      workedThrough(fault),
  );
};

/** The faults under which one of the two holders may have lost its lock while it worked on. */
export const holdUpsOf = (earlier: Hold, later: Hold, run: RunState): readonly FaultSpan[] => [
  ...holdUpsAt(earlier, later.enterAt, run),
  ...[earlier, later].flatMap((hold) => faultsLeavingStale(hold, run)),
];

/**
 * Whether the hold came soon after work that outlasted the lease. Jobs may queue up behind such
 * work, and outlive their own leases there.
 */
const followsLongWork = (
  { key, enterAt }: Hold,
  { begin, holds, lock: { session } }: RunState,
): boolean =>
  begin.longWork === true &&
  session !== undefined &&
  holds.all.some(
    (hold) =>
      hold.key === key &&
      hold.endAt - hold.enterAt > session &&
      hold.endAt <= enterAt &&
      enterAt < hold.endAt + session,
  );

/**
 * Whether the slow start of the application may explain the overlap. A job may have been locked
 * when it was queued, and have waited longer than its lease for an instance to start. That covers
 * the holds before `readyAt`, when all instances had started. If one of those has overlapped, it
 * also covers the backlog, for one more lease.
 */
export const isOfSlowStart = (
  later: Hold,
  { readyAt, holds, lock: { session, earliestExpiry } }: RunState,
): boolean => {
  if (session === undefined || later.enterAt > readyAt + session) return false;
  const beganDuringStart = ({ enterAt }: Hold): boolean =>
    enterAt > earliestExpiry && enterAt < readyAt;
  const enteredBesideHolder = ({ key, enterAt }: Hold): boolean =>
    holds.all.some((hold) => hold.key === key && hold.enterAt < enterAt && enterAt < hold.endAt);
  return beganDuringStart(later) || holds.all.filter(beganDuringStart).some(enteredBesideHolder);
};

/**
 * Whether the test saw the lease of this hold on the servers. A leader's lease (the tenure `term`)
 * covers many holds, so it does not count.
 */
export const hasWatchedLease = (hold: Hold, run: RunState): boolean =>
  run.subject.timing?.isLeaseSeen === true &&
  run.subject.foundLock?.tenure !== 'term' &&
  leaseOf(hold, run) !== undefined;

export const classOfApplication = (earlier: Hold, later: Hold, run: RunState): OverlapClass => {
  // The recorded changes of the key decide. Everything below is inferred from times.
  if (hasWatchedLease(earlier, run)) return classOfService(earlier, later, run);
  if (isOfSlowStart(later, run) || followsLongWork(later, run)) return 'overrun';
  // The holder that entered later may have got the lock first, and have been held up until that
  // lock, which has no lease, ended with its connection.
  if (run.lock.session === undefined && holdUpsAt(later, earlier.enterAt, run).length > 0) {
    return 'overrun';
  }
  if ([earlier, later].some((hold) => faultsLeavingStale(hold, run).length > 0)) return 'overrun';
  const unseenClass = classOfUnseen(earlier, later, run);
  // Before the lock is blamed, ask whether the earlier lease was old enough to have ended anyway.
  // - A lease that is renewed may end after `earliestExpiry`. One experiment has shown a renewal,
  //   which does not prove that it always happens.
  // - A lease that is not renewed may end after half its length. It counts from the claim of the
  //   job, which may come long before the work.
  // - After a fault that takes locks away, `earliestExpiry` applies in both cases, because that
  //   fault is the likelier cause.
  const { session, renews, earliestExpiry } = run.lock;
  const mayBeTakenAway = run.faults
    .between(earlier.enterLine, later.enterLine)
    .some(({ kind }) => canEndLeases(kind));
  const age = later.enterAt - earliestGrantOf(earlier, run);
  const mayHaveEnded =
    session !== undefined &&
    age > (renews || mayBeTakenAway ? earliestExpiry : leastRemaining(session));
  return unseenClass === 'split-brain' && mayHaveEnded ? 'overrun' : unseenClass;
};

/**
 * Why an overrun does not count; undefined if it counts. Long work, and a fault that holds an
 * instance up, are no excuses, because they are what the scenario tests.
 */
export const excuseOfApplication = (
  earlier: Hold,
  later: Hold,
  run: RunState,
): string | undefined => {
  const { begin, subject, lock } = run;
  const expiredHold = hasWatchedLease(earlier, run)
    ? expiredHoldOf([earlier, later], run)
    : undefined;
  if (!expiredHold && isOfSlowStart(later, run)) {
    return 'a lease may have ended while the instances were starting';
  }
  // If the servers showed whose lease had ended, only the faults of that instance matter, from the
  // start of its turn on.
  const holdUps = expiredHold
    ? run.faults
        .disturbing(processOf(expiredHold.contender), 'links', expiredHold.turn.from, later.enterAt)
        .filter(({ kind }) => effectsOf(kind).stallsHolder)
    : [...holdUpsOf(earlier, later, run), ...holdUpsAt(later, earlier.enterAt, run)];
  // The test prolongs a hold if the work calls the work address. A lease that is not renewed may
  // end meanwhile.
  const canTestProlongHolds = subject.holdsAreCalls;
  const isKeptTooLong =
    canTestProlongHolds && !begin.longWork && !lock.renews && holdUps.length === 0;
  if (isKeptTooLong) {
    return `the test kept ${processOf(earlier.contender)} inside until its lease may have ended`;
  }
  // A lock that renews its lease is still excused if its process was paused for long enough.
  return expiredHold && lock.renews ? excuseOfService(earlier, later, run) : undefined;
};
