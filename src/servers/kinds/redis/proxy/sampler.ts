/**
 * Limits how many Redis messages that do not concern the lock are recorded, since a busy cache
 * would flood the run's history. It is a rate limiter for each group of messages, such as one
 * client's GETs. The sample still shows that the client was active, and that its server answered.
 */

import { type Clock, millisToNanos, type Nanos } from '../../../../model/time.ts';
import { RecentMap } from '../../../links/proxy/recent-map.ts';

/** Each group may have this many messages recorded at once, and then one in each interval. */
const BURST = 50;
const INTERVAL: Nanos = millisToNanos(100);
const GROUPS_REMEMBERED = 1_000;

export class Sampler {
  readonly #clock: Pick<Clock, 'now'>;
  /**
   * The state of each group. Each recorded message moves `paidUntil` ahead by one INTERVAL, and
   * messages are left out while it is BURST intervals ahead of the clock. So of 60 messages at
   * once, 50 are recorded. `omitted` counts those that were left out since the last recorded one.
   */
  readonly #groups = new RecentMap<string, { paidUntil: Nanos; omitted: number }>(
    GROUPS_REMEMBERED,
  );

  constructor(clock: Pick<Clock, 'now'>) {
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
    const isAdmitted = paidUntil - now < BURST * INTERVAL;
    this.#groups.set(
      group,
      isAdmitted
        ? { paidUntil: Math.max(paidUntil, now) + INTERVAL, omitted: 0 }
        : { paidUntil, omitted: omitted + 1 },
    );
    return isAdmitted ? omitted : undefined;
  }
}
