/**
 * Limits how many messages are recorded, since a busy cache or a client that retries without a pause
 * would flood the run's history. It is a rate limiter for each group of messages, such as one
 * client's GETs. The sample still shows that the client was active, and that its server answered.
 */

import QuickLRU from 'quick-lru';
import { type Clock, type Millis, millisToNanos, type Nanos } from '../../../model/time.ts';

/** Each group may have `burst` messages recorded at once, and then one in each interval. */
interface Rate {
  readonly burst: number;
  readonly interval: Millis;
}

const DEFAULT_RATE: Rate = { burst: 50, interval: 100 };
const GROUPS_REMEMBERED = 1_000;

export class Sampler {
  readonly #clock: Pick<Clock, 'now'>;
  readonly #burst: number;
  readonly #interval: Nanos;
  /**
   * The state of each group. Each recorded message moves `paidUntil` ahead by one interval, and
   * messages are left out while it is `burst` intervals ahead of the clock. `omitted` counts those
   * that were left out since the last recorded one.
   */
  readonly #groups = new QuickLRU<string, { paidUntil: Nanos; omitted: number }>({
    maxSize: GROUPS_REMEMBERED,
  });

  constructor(clock: Pick<Clock, 'now'>, { burst, interval }: Rate = DEFAULT_RATE) {
    this.#burst = burst;
    this.#interval = millisToNanos(interval);
    this.#clock = clock;
  }

  /**
   * Decides whether a message is recorded.
   * @returns undefined if it is left out. Otherwise, the number of messages of its group that were
   * left out since the last recorded one.
   */
  admit(group: string): number | undefined {
    const now = this.#clock.now();
    const { paidUntil, omitted } = this.#groups.get(group) ?? { paidUntil: now, omitted: 0 };
    const isAdmitted = paidUntil - now < this.#burst * this.#interval;
    this.#groups.set(
      group,
      isAdmitted
        ? { paidUntil: Math.max(paidUntil, now) + this.#interval, omitted: 0 }
        : { paidUntil, omitted: omitted + 1 },
    );
    return isAdmitted ? omitted : undefined;
  }
}
