/**
 * Finds periods in which a lock was free. They judge a program that enters without a key of its own: if the lock was free for a whole lease since the
 * program began to acquire it, the program had that lease and entered too late. Otherwise it never had the lock.
 * Where the tap watched the key, the servers show such a lease directly.
 */

import { leaseOf } from '../../../history/held-key.ts';
import { type Grant, type Hold, possibleLeaseEnd } from '../../../history/holds.ts';
import { lossOf } from '../../../history/loss.ts';
import type { RunState } from '../../../history/run-state.ts';
import type { Nanos } from '../../../model/time.ts';
import { CLOCK_ERROR } from '../../../model/tolerances.ts';

interface KeyPeriods {
  last: Grant;
  /** Only periods of at least half a lease. */
  readonly free: { readonly from: Nanos; readonly to: Nanos }[];
}

export class FreePeriods {
  /** Undefined if grants do not expire. */
  readonly #lease: Nanos | undefined;
  readonly #keys = new Map<string, KeyPeriods>();

  readonly #run: RunState;

  constructor(run: RunState) {
    this.#run = run;
    this.#lease = run.lock.lease;
  }

  granted(grant: Grant): void {
    const known = this.#keys.get(grant.key);
    const key = known ?? { last: grant, free: [] };
    const from = known ? endOf(known.last, grant.start) : Number.NEGATIVE_INFINITY;
    if (grant.start - from > this.#shortest - CLOCK_ERROR) key.free.push({ from, to: grant.start });
    if (endOf(key.last, grant.start) <= endOf(grant, grant.start)) key.last = grant;
    this.#keys.set(grant.key, key);
  }

  /** The earliest start of a lease that expired before this program entered; undefined if it cannot have had one. */
  leaseBefore(hold: Hold): Nanos | undefined {
    const { key, keylessSince, enterAt } = hold;
    if (keylessSince === undefined) return undefined;
    const seen = this.#expiredGrantOf(hold);
    if (seen !== undefined || !this.#lease || enterAt - keylessSince < this.#lease) return seen;
    return this.#freeFor(this.#lease, key, keylessSince, enterAt);
  }

  /** When a watch saw the grant of this hold, if that has expired. A place in a queue is a grant only once it is the first. */
  #expiredGrantOf(hold: Hold): Nanos | undefined {
    const { how, entry } = lossOf(hold, this.#run) ?? {};
    if (!entry || (how !== 'expired' && how !== 'lapsed')) return undefined;
    const wasBehind =
      entry.created.queued && this.#run.entries.ofKey(entry.key, entry.to).some(({ from, to }) => from < entry.from && to > entry.to);
    return wasBehind ? undefined : leaseOf(hold, this.#run)?.grantedAt;
  }

  /** Whether this holder may have had an earlier lease than the key that was taken for its own. */
  mayHaveHadLease({ key, grant, enterAt }: Hold): boolean {
    return this.#freeFor(this.#shortest, key, grant?.askedAt ?? 0, enterAt) !== undefined;
  }

  /** Servers that count in seconds show the start of a lease too early, so a free lease may look half as long. */
  get #shortest(): Nanos {
    return (this.#lease ?? Number.POSITIVE_INFINITY) / 2;
  }

  /** The start of the last period between `since` and `until` in which the key was free for this long. */
  #freeFor(length: Nanos, key: string, since: Nanos, until: Nanos): Nanos | undefined {
    const known = this.#keys.get(key);
    const times = known ? [...known.free, { from: endOf(known.last, until), to: until }] : [{ from: since, to: until }];
    const free = times.findLast(({ from, to }) => Math.min(to, until) - Math.max(from, since) > length - CLOCK_ERROR);
    return free && Math.max(free.from, since);
  }
}

/** The end of this lease, as of `moment`. */
const endOf = (grant: Grant, moment: Nanos): Nanos =>
  Math.min(possibleLeaseEnd(grant, moment), grant.releaseInvokedAt ?? Number.POSITIVE_INFINITY);
