/**
 * Notices when a cache's traffic makes the tap, or the watch, fall behind. Holds would then be seen
 * too late to be judged.
 */

import type { ConversationLine, TapOverloaded } from '../../../model/conversation.ts';
import { millis, type Nanos, nanos } from '../../../model/time.ts';
import { RecentMap } from './recent-map.ts';

const WINDOW: Nanos = nanos(5_000);
/** In a window. The tap is behind if it gets to its timer less often. */
const FEWEST_TICKS = 20;
/** The watch is behind if a change comes this long after the reply to its request. */
const LONGEST_LAG: Nanos = nanos(1_000);
/** Fewer requests a second are not the cause. */
const LEAST_RATE = 1_000;
const REPLIES_REMEMBERED = 10_000;

const windowFrom = (from: Nanos) => ({
  from,
  ticks: 0,
  omitted: 0,
  lateSince: Number.POSITIVE_INFINITY,
});

export class Overload {
  readonly #repliedAt = new RecentMap<number, Nanos>(REPLIES_REMEMBERED);
  #window: ReturnType<typeof windowFrom>;
  #isReported = false;

  constructor(now: Nanos) {
    this.#window = windowFrom(now);
  }

  see(line: ConversationLine, now: Nanos): void {
    if (line.type === 'request') this.#window.omitted += line.omitted ?? 0;
    if (line.type === 'reply' && line.request !== undefined) this.#repliedAt.set(line.request, now);
    const repliedAt =
      line.type === 'change' ? (this.#repliedAt.get(line.request ?? -1) ?? now) : now;
    if (now - repliedAt > LONGEST_LAG) {
      this.#window.lateSince = Math.min(this.#window.lateSince, repliedAt);
    }
  }

  /** @returns the line that reports an overload, only once */
  tick(now: Nanos): TapOverloaded | undefined {
    this.#window.ticks += 1;
    const { from, ticks, omitted, lateSince } = this.#window;
    if (now - from < WINDOW || this.#isReported) return undefined;
    this.#window = windowFrom(now);
    const rate = 100 * Math.round((10 * omitted) / millis(now - from));
    this.#isReported = rate >= LEAST_RATE && (ticks < FEWEST_TICKS || Number.isFinite(lateSince));
    return this.#isReported
      ? { type: 'tap-overloaded', from: Math.min(from, lateSince), rate }
      : undefined;
  }
}
