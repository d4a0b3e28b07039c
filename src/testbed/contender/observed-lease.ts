/**
 * Follows the lease of a held lock by reading it from the servers. A user's lock may renew its
 * lease in the background without reporting that. The judge must know of each renewal, to tell a
 * holder that has outlasted its lease from one that has kept it.
 */

import { pause } from '../../model/deadline.ts';
import type { LeaseBounds } from '../../model/lock.ts';
import { type Clock, type Millis, millisToNanos, type Nanos } from '../../model/time.ts';

/** Servers report whole milliseconds, so a smaller change is no renewal. */
const ROUNDING: Nanos = millisToNanos(5);
const CHECKS_PER_LEASE = 4;

interface ObservedLeaseOptions {
  /** The latest possible end of the lease at the time of the grant. */
  readonly grantedUntil: Nanos;
  /**
   * Reads from the servers when the lease ends: at `until` at the earliest, and at `latestEnd` at
   * the latest. Undefined if they do not tell.
   */
  readonly read: () => Promise<LeaseBounds | undefined>;
  /** Called after each renewal with the earliest end of the renewed lease. */
  readonly renewed: (until: Nanos) => void;
  readonly clock: Clock;
}

export class ObservedLease {
  readonly #options: ObservedLeaseOptions;
  #latestEnd: Nanos;

  constructor(options: ObservedLeaseOptions) {
    this.#options = options;
    this.#latestEnd = options.grantedUntil;
  }

  /** Checks the lease often enough to see each renewal, until `done` aborts. */
  async follow(ttl: Millis, done: AbortSignal): Promise<void> {
    for (;;) {
      await pause(ttl / CHECKS_PER_LEASE, done).catch(() => {});
      if (done.aborted) return;
      await this.latestEnd();
    }
  }

  /**
   * Asks the servers.
   * @returns the latest possible end of the lease, which may be over; undefined if they do not tell
   */
  async latestEnd(): Promise<Nanos | undefined> {
    const { read, renewed, clock } = this.#options;
    const lease = await read();
    if (!lease) return undefined;
    // A lease was renewed if it now certainly lasts beyond its latest possible end so far. It must
    // also end in the future: etcd keeps an expired key for up to a second, and reports it as
    // ending now.
    const isSameLease = lease.until <= Math.max(this.#latestEnd, clock.now()) + ROUNDING;
    if (isSameLease) {
      this.#latestEnd = Math.min(this.#latestEnd, lease.latestEnd);
    } else {
      this.#latestEnd = lease.latestEnd;
      renewed(lease.until);
    }
    return this.#latestEnd;
  }
}
