/**
 * Classifies an overlap if the history does not show the lock's grants on the servers. The class is
 * inferred from how long faults and pauses held the holders up. A delay of more than
 * `renewalInterval`, a third of a lease, can cost a renewal.
 */

import { lastWrite } from '../../../history/entries.ts';
import { type FaultSpan, longestOf } from '../../../history/fault-spans.ts';
import { lastSightingOf, leaseOf } from '../../../history/held-key.ts';
import type { Hold } from '../../../history/hold.ts';
import { lossOf } from '../../../history/loss.ts';
import type { RunState } from '../../../history/run-state.ts';
import { NEVER } from '../../../history/time-span.ts';
import type { OverlapClass } from '../../../model/failures.ts';
import { effectsOf } from '../../../model/fault-kinds.ts';
import { processOf } from '../../../model/incarnation.ts';
import { millisToNanos, type Nanos } from '../../../model/time.ts';
import {
  leastRemaining,
  nearlyAll,
  ROUND_TRIP,
  renewalInterval,
} from '../../../model/tolerances.ts';
import { faultsHoldingUp, serverFreezes } from '../hold-ups.ts';
import { earliestGrantOf } from './earliest-grant.ts';

export const classOfSelfDriven = (earlier: Hold, later: Hold, run: RunState): OverlapClass => {
  const { lease = Number.POSITIVE_INFINITY } = run.lock;
  const earlierInstance = processOf(earlier.contender);
  const laterInstance = processOf(later.contender);
  const leaseBeforeLaterHold = [later.enterAt - lease, later.enterAt] as const;
  const laterDelayedFor = Math.max(
    longestOf(faultsHoldingUp(laterInstance, run), ...leaseBeforeLaterHold),
    run.pauses.longest(laterInstance, ...leaseBeforeLaterHold),
  );
  // A holder that was delayed for most of a lease before it entered may have been granted the lock
  // first.
  if (laterDelayedFor > lease - renewalInterval(lease)) return 'undetermined';
  const betweenHoldStarts = [earlier.enterAt, later.enterAt] as const;
  // A fault kept the earlier holder from renewing.
  if (
    longestOf(faultsHoldingUp(earlierInstance, run), ...betweenHoldStarts) > renewalInterval(lease)
  ) {
    return 'overrun';
  }
  // A pause may have kept the earlier holder from renewing, but the lock may also have failed.
  if (run.pauses.longest(earlierInstance, ...betweenHoldStarts) > renewalInterval(lease)) {
    return 'undetermined';
  }
  return hasRunOut(earlier, later, run) ? 'overrun' : 'split-brain';
};

const hitsServer = ({ nodes }: FaultSpan): boolean => nodes.length > 0;

/**
 * Whether the earlier lease had run out by itself: it was not seen to be renewed, and no fault of a
 * server can have ended it.
 */
const hasRunOut = (hold: Hold, later: Hold, run: RunState): boolean => {
  const { lock, faults } = run;
  const { enterAt, enterLine } = hold;
  // The best evidence first: the expiry at the last reading of the key, then its recorded changes.
  // If the key is unknown, one lease from the start of the hold is assumed.
  const end =
    lastSightingOf(hold)?.expiry ??
    leaseOf(hold, run)?.end ??
    (lock.isUnwatched
      ? enterAt + (lock.lease ?? Number.POSITIVE_INFINITY)
      : Number.POSITIVE_INFINITY);
  // A lease is seen up to a round trip late.
  return (
    end - ROUND_TRIP <= later.enterAt &&
    !faults.between(enterLine, later.enterLine).some(hitsServer)
  );
};

/**
 * Whether a lease of this age may have expired. `timeout` was measured by the wait of the next
 * holder, who may ask only seldom. So the real lease may be as short as half of it.
 */
export const mayHaveExpired = (age: Nanos, timeout: Nanos): boolean =>
  age > leastRemaining(timeout);

/**
 * Whether the servers saw the time to live run out that the holder itself had set. It may be shorter
 * than the measured one, since each reader of a read-write lock may choose its own.
 */
const hasOwnLeaseExpired = (hold: Hold, later: Hold, run: RunState): boolean => {
  const { how, entry, at = NEVER } = lossOf(hold, run) ?? {};
  if (how !== 'expired' || !entry || at > later.enterAt || run.lock.renews) return false;
  const { ttl, earliestAt } = lastWrite(entry, at);
  return ttl !== undefined && earliestAt + nearlyAll(millisToNanos(ttl)) <= at;
};

/**
 * The class for a lock that the test cannot see on its servers. The lock may have ended if its
 * holder was held up, or worked for long without renewing it.
 */
export const classOfUnseen = (earlier: Hold, later: Hold, run: RunState): OverlapClass => {
  const { session: timeout = Number.POSITIVE_INFINITY, renews, earliestExpiry } = run.lock;
  const earlierInstance = processOf(earlier.contender);
  const betweenHoldStarts = [earlier.enterAt, later.enterAt] as const;
  const faults = faultsHoldingUp(earlierInstance, run);
  // Without a known lease, any fault may have ended the holder's connection, except for a slow
  // network.
  const disconnecting = faults.filter(({ kind }) => !effectsOf(kind).delaysLinks);
  const isHeldUp = Number.isFinite(timeout)
    ? longestOf([...faults, ...serverFreezes(run)], ...betweenHoldStarts) > renewalInterval(timeout)
    : longestOf(disconnecting, ...betweenHoldStarts) > 0;
  if (isHeldUp || hasOwnLeaseExpired(earlier, later, run)) return 'overrun';
  if (run.pauses.longest(earlierInstance, ...betweenHoldStarts) > renewalInterval(timeout)) {
    return 'undetermined';
  }
  // A semaphore may store the end of each permit's lease in a form that the test cannot read.
  const { hiddenLease = Number.POSITIVE_INFINITY } = run.lock;
  const expiry = Math.min(earliestExpiry, nearlyAll(hiddenLease));
  if (!renews && later.enterAt - earlier.enterAt > expiry) return 'overrun';
  // A grant may be much older than its hold, as when its reply was delayed, and so may have expired
  // unnoticed.
  // - A lock that renews is safe from the start of its hold on, so each grant only had to last
  //   until then. Its session may be older than the grant, so only half of the timeout is certain.
  // - Without renewals, both grants had to last until the later holder entered.
  const lifetime = renews ? Math.min(earliestExpiry, leastRemaining(timeout)) : expiry;
  const mayBeStale = (hold: Hold): boolean =>
    (renews ? hold : later).enterAt - earliestGrantOf(hold, run) > lifetime;
  return [earlier, later].some(mayBeStale) ? 'undetermined' : 'split-brain';
};
