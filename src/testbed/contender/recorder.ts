/**
 * Writes a contender's events to the history, and records gaps in which its event loop did not run.
 */

import type { HistoryWriter } from '../../history/writer.ts';
import type { Body } from '../../model/event.ts';
import { every } from '../../model/ticks.ts';
import { type Clock, type Millis, millis, type Nanos, nanos } from '../../model/time.ts';
import { SHORTEST_GAP } from '../../model/tolerances.ts';
import { ownCpuTime } from '../../servers/runtime/processor-time.ts';

/**
 * A gap begins up to this long before the pause. The judge allows for half of the shortest gap.
 * Each tick wakes the process.
 */
const TICK = 0.4 * millis(SHORTEST_GAP);

export interface Ticks {
  readonly interval: Millis;
  readonly every: typeof every;
  /**
   * How long this thread has waited for a CPU so far. Rare ticks miss the short gaps between them,
   * so the kernel must tell these.
   */
  readonly waited: () => Nanos;
  /** The contender's CPU time so far. */
  readonly used: () => Nanos;
}

const USUAL_TICKS: Ticks = { interval: TICK, every, waited: () => 0, used: ownCpuTime };

export class Recorder implements Disposable {
  readonly #writer: HistoryWriter;
  readonly #clock: Clock;
  readonly #wrote: () => void;
  #timer: Disposable | undefined;
  #lastTick: Nanos = Number.POSITIVE_INFINITY;
  #ticks = USUAL_TICKS;
  #lastWaited: Nanos = 0;
  #lastCpu: Nanos = 0;
  #ended = false;
  /**
   * Records whether the custom lock's program is still in the critical section. Called after each
   * gap.
   */
  recordIfInside: (() => Promise<void>) | undefined;

  constructor(writer: HistoryWriter, clock: Clock, wrote: () => void) {
    this.#writer = writer;
    this.#clock = clock;
    this.#wrote = wrote;
  }

  /** Gaps are recorded from now on. */
  watchGaps(unusual: Partial<Ticks> = {}): void {
    if (this.#timer || this.#ended) return;
    const ticks = { ...USUAL_TICKS, ...unusual };
    this.#ticks = ticks;
    this.#lastWaited = ticks.waited();
    this.#timer = ticks.every(ticks.interval, () => this.#tick());
    this.#tick();
  }

  /** Writes an event with the current time. A gap that has just ended is written before it. */
  record(body: Body): void {
    if (this.#ended) return;
    if (this.#timer) this.#tick();
    this.#writer.append(body, this.#clock.now());
    this.#wrote();
  }

  /**
   * Writes the last event, after which gaps are ignored.
   * @returns the number of events
   */
  end(body: Body): number {
    this.record(body);
    this.#ended = true;
    this.#timer?.[Symbol.dispose]();
    return this.#writer.count;
  }

  /** Whether the event loop has not run for a while, so that messages handled now may be old. */
  get standsStill(): boolean {
    return isGap(this.#delayAt(this.#clock.now(), this.#ticks.waited()));
  }

  #delayAt(now: Nanos, waited: Nanos): Nanos {
    const elapsed = now - this.#lastTick;
    return Math.max(
      elapsed - nanos(this.#ticks.interval),
      Math.min(waited - this.#lastWaited, elapsed - nanos(TICK)),
    );
  }

  #tick(): void {
    const now = this.#clock.now();
    const used = this.#ticks.used();
    const waited = this.#ticks.waited();
    const delay = this.#delayAt(now, waited);
    if (isGap(delay)) {
      // The process slept until its tick was due, so a short delay does not make a gap of the whole
      // interval.
      const from = Math.max(this.#lastTick, now - 2 * delay);
      this.#writer.append({ type: 'gap', from, to: now, cpu: used - this.#lastCpu }, now);
      this.#wrote();
      void this.recordIfInside?.();
    }
    this.#lastTick = now;
    this.#lastCpu = used;
    this.#lastWaited = waited;
  }

  [Symbol.dispose](): void {
    this.#ended = true;
    this.#timer?.[Symbol.dispose]();
  }
}

const isGap = (delay: Nanos): boolean => delay + nanos(TICK) > SHORTEST_GAP;
