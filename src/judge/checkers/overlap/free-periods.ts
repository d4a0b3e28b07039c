/**
 * Decides whether a program that entered the critical section without a key on the servers once had
 * a lease. If so, it merely entered too late. If not, it never had the lock, which is a worse
 * failure.
 *
 * Where the test watched the key, the record shows such an expired lease directly. Otherwise the
 * evidence is a free period: a whole lease in which nobody else had the lock, since the program
 * began to acquire it (`keylessSince`).
 */

import { type Grant, possibleLeaseEnd } from '../../../history/grant.ts';
import { leaseOf } from '../../../history/held-key.ts';
import type { Hold } from '../../../history/hold.ts';
import { lossOf } from '../../../history/loss.ts';
import type { RunState } from '../../../history/run-state.ts';
import { NEVER } from '../../../history/time-span.ts';
import type { Nanos } from '../../../model/time.ts';
import { CLOCK_ERROR } from '../../../model/tolerances.ts';

/**
 * The earliest start of a lease that expired before this program entered; undefined if it cannot
 * have had one.
 */
export const expiredLeaseStartOf = (hold: Hold, run: RunState): Nanos | undefined => {
  const { keylessSince, enterAt } = hold;
  const { lease = NEVER } = run.lock;
  if (keylessSince === undefined) return undefined;
  const watchedGrantAt = expiredGrantOf(hold, run);
  if (watchedGrantAt !== undefined) return watchedGrantAt;
  if (enterAt - keylessSince < lease) return undefined;
  return lastFreePeriodStart(hold, lease, keylessSince, run);
};

/**
 * Whether this holder may have had an earlier lease than the key that the test attributed to it.
 * Servers that count in whole seconds may show only half of that lease, so a free period of half a
 * lease is enough.
 */
export const mayHaveHadLease = (hold: Hold, run: RunState): boolean =>
  lastFreePeriodStart(hold, (run.lock.lease ?? NEVER) / 2, hold.grant?.askedAt ?? 0, run) !==
  undefined;

/**
 * The time of this hold's grant, if the test saw on the servers that its key was created and then
 * ran out.
 */
const expiredGrantOf = (hold: Hold, run: RunState): Nanos | undefined => {
  const { how, entry } = lossOf(hold, run) ?? {};
  if (!entry || (how !== 'expired' && how !== 'lapsed')) return undefined;
  // A place in a queue is a grant only once it is the first. This one never was, if an older entry
  // outlasted it.
  const wasBehind =
    entry.created.queued &&
    run.entries
      .ofKey(entry.key, entry.to)
      .some(({ from, to }) => from < entry.from && to > entry.to);
  return wasBehind ? undefined : leaseOf(hold, run)?.grantedAt;
};

/**
 * The start of the last period of this length, between `since` and the hold, in which no grant of
 * its key was running. Undefined if there is none.
 */
const lastFreePeriodStart = (
  { key, enterAt }: Hold,
  length: Nanos,
  since: Nanos,
  run: RunState,
): Nanos | undefined => {
  const grants = run.grants.all.filter(
    (grant) => grant.key === key && grant.start < enterAt && endOf(grant, enterAt) > since,
  );
  let freeSince = since;
  let periodStart: Nanos | undefined;
  for (const grant of grants) {
    if (grant.start - freeSince > length - CLOCK_ERROR) periodStart = freeSince;
    freeSince = Math.max(freeSince, endOf(grant, enterAt));
  }
  return enterAt - freeSince > length - CLOCK_ERROR ? freeSince : periodStart;
};

/**
 * When this grant ended, by its release or by the end of its lease. Extensions after `moment` do
 * not count.
 */
const endOf = (grant: Grant, moment: Nanos): Nanos =>
  Math.min(possibleLeaseEnd(grant, moment), grant.releaseInvokedAt ?? NEVER);
