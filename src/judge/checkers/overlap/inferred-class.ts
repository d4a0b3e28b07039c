/**
 * Classifies overlaps of locks whose grants the history does not show. The class follows from how
 * long faults and pauses held the holders up.
 */
import { longestOf } from '../../../history/fault-spans.ts';
import { lastSightingOf, leaseOf } from '../../../history/held-key.ts';
import type { Hold } from '../../../history/holds.ts';
import type { RunState } from '../../../history/run-state.ts';
import type { OverlapClass } from '../../../model/failures.ts';
import { effectsOf } from '../../../model/fault-kinds.ts';
import { processOf } from '../../../model/life.ts';
import type { Nanos } from '../../../model/time.ts';
import { leastRemaining, ROUND_TRIP, renewalInterval } from '../../../model/tolerances.ts';
import { faultsHoldingUp, serverFreezes } from '../hold-ups.ts';
import { earliestGrantOf } from './earliest-grant.ts';

/**
 * Most self-driven programs renew their lease at half time. So it ends during a pause or fault of
 * about that length, or if it is not renewed. A program that was delayed for a whole lease before
 * it entered may have been granted the lock first.
 */
export const classOfSelfDriven = (earlier: Hold, later: Hold, run: RunState): OverlapClass => {
  const { lease = Number.POSITIVE_INFINITY } = run.lock;
  const earlierCopy = processOf(earlier.contender);
  const laterCopy = processOf(later.contender);
  const before = [later.enterAt - lease, later.enterAt] as const;
  const delayed = Math.max(
    longestOf(faultsHoldingUp(laterCopy, run), ...before),
    run.pauses.longest(laterCopy, ...before),
  );
  if (delayed > lease - renewalInterval(lease)) return 'undetermined';
  const inside = [earlier.enterAt, later.enterAt] as const;
  if (longestOf(faultsHoldingUp(earlierCopy, run), ...inside) > renewalInterval(lease)) {
    return 'overrun';
  }
  if (run.pauses.longest(earlierCopy, ...inside) > renewalInterval(lease)) return 'undetermined';
  return hasRunOut(earlier, later, run) ? 'overrun' : 'split-brain';
};

/**
 * Whether the earlier lease had run out by itself: it was not seen to be renewed, and no fault of a
 * server can have ended it.
 */
const hasRunOut = (hold: Hold, later: Hold, run: RunState): boolean => {
  const { lock, faults, begin } = run;
  const { enterAt, enterLine } = hold;
  const end =
    lastSightingOf(hold)?.expiry ??
    leaseOf(hold, run)?.end ??
    (begin.unwatched
      ? enterAt + (lock.lease ?? Number.POSITIVE_INFINITY)
      : Number.POSITIVE_INFINITY);
  return (
    end - ROUND_TRIP <= later.enterAt &&
    !faults.between(enterLine, later.enterLine).some(({ nodes }) => nodes.length > 0)
  );
};

/**
 * `timeout` was learnt from the next holder, who may ask seldom. The real lease is taken to be at
 * least half as long.
 */
export const mayHaveExpired = (age: Nanos, timeout: Nanos): boolean =>
  age > leastRemaining(timeout);

/**
 * On unknown servers, the lock may have ended if its holder was held up, or worked for long without
 * renewing it.
 */
export const classOfUnseen = (earlier: Hold, later: Hold, run: RunState): OverlapClass => {
  const { session: timeout = Number.POSITIVE_INFINITY, renews, earliestExpiry } = run.lock;
  const earlierCopy = processOf(earlier.contender);
  const inside = [earlier.enterAt, later.enterAt] as const;
  const faults = faultsHoldingUp(earlierCopy, run);
  // Without a known lease, any fault may have ended the holder's connection, except for a slow
  // network.
  const disconnecting = faults.filter(({ kind }) => !effectsOf(kind).delaysLinks);
  const isHeldUp = Number.isFinite(timeout)
    ? longestOf([...faults, ...serverFreezes(run)], ...inside) > renewalInterval(timeout)
    : longestOf(disconnecting, ...inside) > 0;
  if (isHeldUp) return 'overrun';
  if (run.pauses.longest(earlierCopy, ...inside) > renewalInterval(timeout)) return 'undetermined';
  if (!renews && later.enterAt - earlier.enterAt > earliestExpiry) return 'overrun';
  // Either holder may have entered on an old grant. One that renews does so from its entry on, but
  // its session may be older than its grant.
  const lifetime = renews ? Math.min(earliestExpiry, leastRemaining(timeout)) : earliestExpiry;
  const mayBeStale = (hold: Hold): boolean =>
    (renews ? hold : later).enterAt - earliestGrantOf(hold, run) > lifetime;
  return [earlier, later].some(mayBeStale) ? 'undetermined' : 'split-brain';
};
