/**
 * Judges a program that enters without a key of its own. If the lock was free for a whole lease
 * since the program began to acquire it, the program had that lease and entered too late. Otherwise
 * it never had the lock. Where the tap watched the key, the servers show such a lease directly.
 */

import { leaseOf } from '../../../history/held-key.ts';
import { type Grant, type Hold, possibleLeaseEnd } from '../../../history/holds.ts';
import { lossOf } from '../../../history/loss.ts';
import type { RunState } from '../../../history/run-state.ts';
import { NEVER } from '../../../history/time-span.ts';
import type { Nanos } from '../../../model/time.ts';
import { CLOCK_ERROR } from '../../../model/tolerances.ts';

/**
 * The earliest start of a lease that expired before this program entered; undefined if it cannot
 * have had one.
 */
export const leaseBefore = (hold: Hold, run: RunState): Nanos | undefined => {
  const { keylessSince, enterAt } = hold;
  const { lease = NEVER } = run.lock;
  if (keylessSince === undefined) return undefined;
  return (
    expiredGrantOf(hold, run) ??
    (enterAt - keylessSince < lease ? undefined : freeBefore(hold, lease, keylessSince, run))
  );
};

/**
 * Whether this holder may have had an earlier lease than the key that was taken for its own.
 * Servers that count in seconds may show only half of it.
 */
export const mayHaveHadLease = (hold: Hold, run: RunState): boolean =>
  freeBefore(hold, (run.lock.lease ?? NEVER) / 2, hold.grant?.askedAt ?? 0, run) !== undefined;

/**
 * When a watch saw the grant of this hold, if that has expired. A place in a queue is a grant only
 * once it is the first.
 */
const expiredGrantOf = (hold: Hold, run: RunState): Nanos | undefined => {
  const { how, entry } = lossOf(hold, run) ?? {};
  if (!entry || (how !== 'expired' && how !== 'lapsed')) return undefined;
  const wasBehind =
    entry.created.queued &&
    run.entries
      .ofKey(entry.key, entry.to)
      .some(({ from, to }) => from < entry.from && to > entry.to);
  return wasBehind ? undefined : leaseOf(hold, run)?.grantedAt;
};

/**
 * The start of the last period between `since` and the hold in which no grant of its key ran for
 * this long.
 */
const freeBefore = (
  { key, enterAt }: Hold,
  length: Nanos,
  since: Nanos,
  { holds }: RunState,
): Nanos | undefined => {
  const grants = holds.grants.filter(
    (grant) => grant.key === key && grant.start < enterAt && endOf(grant, enterAt) > since,
  );
  let [from, found]: [Nanos, Nanos | undefined] = [since, undefined];
  for (const grant of grants) {
    if (grant.start - from > length - CLOCK_ERROR) found = from;
    from = Math.max(from, endOf(grant, enterAt));
  }
  return enterAt - from > length - CLOCK_ERROR ? from : found;
};

/** The end of this lease, as of `moment`. */
const endOf = (grant: Grant, moment: Nanos): Nanos =>
  Math.min(possibleLeaseEnd(grant, moment), grant.releaseInvokedAt ?? NEVER);
