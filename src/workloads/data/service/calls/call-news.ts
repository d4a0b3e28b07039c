/**
 * Lets a trial go on as soon as a call returns, or the proxy holds one of its queries back. Polling
 * for those events would add a delay to each of a test's thousands of requests.
 */

import { type Clock, type Millis, nanosToMillis } from '../../../../model/time.ts';

/**
 * A long wait may end later by this share of its length. It then needs far fewer looks, each of which
 * may read the data, or go through all queries.
 */
const SLACK = 0.04;
const MOST_SLACK_IN_INTERVALS = 10;

export class CallNews {
  readonly #clock: Pick<Clock, 'now'>;
  readonly #signal: AbortSignal;
  readonly #sleepers = new Set<() => void>();
  #announcements = 0;

  constructor(clock: Pick<Clock, 'now'>, signal: AbortSignal) {
    this.#clock = clock;
    this.#signal = signal;
    signal.addEventListener('abort', () => this.announce(), { once: true });
  }

  announce(): void {
    this.#announcements += 1;
    for (const wake of this.#sleepers) wake();
  }

  #sleep(time: Millis): Promise<void> {
    return new Promise((resolve) => {
      const wake = (): void => {
        clearTimeout(timer);
        this.#sleepers.delete(wake);
        resolve();
      };
      const timer = setTimeout(wake, time);
      this.#sleepers.add(wake);
    });
  }

  /**
   * Checks a condition after each announcement, until it is met.
   * @param interval how often to check besides, if the condition also depends on queries or time
   * @returns false if the limit came first
   */
  async until(
    isMet: () => boolean | Promise<boolean>,
    limit: Millis,
    interval = limit,
  ): Promise<boolean> {
    for (const began = this.#clock.now(); ;) {
      const announcements = this.#announcements;
      const lookedAt = this.#clock.now();
      if (await isMet()) return true;
      const waited = nanosToMillis(this.#clock.now() - began);
      if (waited > limit) return false;
      // A slow look, as at a large database, is followed by a longer rest.
      const slack = Math.max(SLACK * waited, nanosToMillis(this.#clock.now() - lookedAt));
      const rest = Math.max(interval, Math.min(slack, MOST_SLACK_IN_INTERVALS * interval));
      const hasNews = announcements !== this.#announcements || this.#signal.aborted;
      if (!hasNews) await this.#sleep(Math.min(rest, limit - waited));
      this.#signal.throwIfAborted();
    }
  }
}
