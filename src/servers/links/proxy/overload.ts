/**
 * Notices when the proxy cannot keep up, typically because the application also uses the lock's
 * Redis as a busy cache. The times at which the lock was taken and released would then be recorded
 * too late to be judged.
 *
 * Every five seconds it looks at the rate of unrelated queries, and at two symptoms: the proxy's
 * timer fires too seldom, or the server's reports of key changes come long after their replies.
 */

import QuickLRU from 'quick-lru';
import type { ConversationLine, ProxyOverloaded } from '../../../model/stored/conversation.ts';
import { millisToNanos, type Nanos, nanosToMillis } from '../../../model/time.ts';

const WINDOW: Nanos = millisToNanos(5_000);
/**
 * The proxy is behind if its timer fires less often than this in one window. On an idle thread it
 * fires 250 times, or 50 times in the trials of the data.
 */
const MIN_TICKS = 20;
/** Reports of key changes are behind if one comes this long after the reply to its query. */
const MAX_LAG: Nanos = millisToNanos(1_000);
/** With fewer unrelated queries a second than this, the traffic is not the cause of a delay. */
const MIN_RATE = 1_000;
const REPLIES_REMEMBERED = 10_000;

/**
 * The counters of a new window. `omitted` counts the unrelated queries that got no line in the
 * history, which under load is nearly all of them. `lateSince` is the time of the earliest reply
 * whose change came late, and infinite if none did.
 */
const windowFrom = (from: Nanos) => ({
  from,
  ticks: 0,
  omitted: 0,
  lateSince: Number.POSITIVE_INFINITY,
});

export class Overload {
  readonly #repliedAt = new QuickLRU<number, Nanos>({ maxSize: REPLIES_REMEMBERED });
  #window: ReturnType<typeof windowFrom>;
  #isReported = false;

  constructor(now: Nanos) {
    this.#window = windowFrom(now);
  }

  /** Must be called with each line that the proxy writes. */
  see(line: ConversationLine, now: Nanos): void {
    // A recorded query says how many were omitted before it.
    if (line.type === 'request') this.#window.omitted += line.omitted ?? 0;
    if (line.type === 'reply' && line.request !== undefined) this.#repliedAt.set(line.request, now);
    if (line.type !== 'change' || line.request === undefined) return;
    // `line.request` is the id of the query that has made this change of a key.
    const repliedAt = this.#repliedAt.get(line.request);
    if (repliedAt !== undefined && now - repliedAt > MAX_LAG) {
      this.#window.lateSince = Math.min(this.#window.lateSince, repliedAt);
    }
  }

  /**
   * Must be called at each tick of the proxy's timer.
   * @returns the history line that reports an overload, at most once in a run
   */
  tick(now: Nanos): ProxyOverloaded | undefined {
    this.#window.ticks += 1;
    const { from, ticks, omitted, lateSince } = this.#window;
    if (now - from < WINDOW || this.#isReported) return undefined;
    this.#window = windowFrom(now);
    // Queries a second, rounded to hundreds.
    const rate = 100 * Math.round((10 * omitted) / nanosToMillis(now - from));
    const isTimerStarved = ticks < MIN_TICKS;
    const hasLateChange = Number.isFinite(lateSince);
    this.#isReported = rate >= MIN_RATE && (isTimerStarved || hasLateChange);
    return this.#isReported
      ? { type: 'tap-overloaded', from: Math.min(from, lateSince), rate }
      : undefined;
  }
}
