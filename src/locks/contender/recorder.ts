/** Writes a contender's events to the history, and records gaps in which its event loop did not run. */
import type { HistoryWriter } from '../../history/writer.ts';
import type { Body } from '../../model/event.ts';
import { type Clock, millis, type Nanos } from '../../model/time.ts';
import { SHORTEST_GAP } from '../../model/tolerances.ts';

/** A gap begins up to this long before the pause. The judge allows for half of the shortest gap. Each tick wakes the process. */
const TICK = 0.4 * millis(SHORTEST_GAP);

export class Recorder implements Disposable {
  readonly #writer: HistoryWriter;
  readonly #clock: Clock;
  readonly #wrote: () => void;
  #timer: NodeJS.Timeout | undefined;
  #lastTick: Nanos = Number.POSITIVE_INFINITY;
  #lastCpu: Nanos = 0;
  #ended = false;
  /** Records whether the custom lock's program is still in the critical section. Called after each gap. */
  recordIfInside: (() => Promise<void>) | undefined;

  constructor(writer: HistoryWriter, clock: Clock, wrote: () => void) {
    this.#writer = writer;
    this.#clock = clock;
    this.#wrote = wrote;
  }

  /** Gaps are recorded from now on. */
  watchGaps(): void {
    if (this.#timer || this.#ended) return;
    this.#timer = setInterval(() => this.#tick(), TICK);
    this.#tick();
  }

  /** Writes an event with the current time. A gap that has just ended is written before it. */
  record(body: Body): void {
    if (this.#ended) return;
    if (this.#timer) this.#tick();
    this.#writer.append(body, this.#clock.now());
    this.#wrote();
  }

  /** Writes the last event, after which gaps are ignored. @returns the number of events */
  end(body: Body): number {
    this.record(body);
    this.#ended = true;
    clearInterval(this.#timer);
    return this.#writer.count;
  }

  /** Whether the event loop has not run for a while, so that messages handled now may be old. */
  get standsStill(): boolean {
    return this.#clock.now() - this.#lastTick > SHORTEST_GAP;
  }

  #tick(): void {
    const now = this.#clock.now();
    const used = cpu();
    if (now - this.#lastTick > SHORTEST_GAP) {
      this.#writer.append({ type: 'gap', from: this.#lastTick, to: now, cpu: used - this.#lastCpu }, now);
      this.#wrote();
      void this.recordIfInside?.();
    }
    this.#lastTick = now;
    this.#lastCpu = used;
  }

  [Symbol.dispose](): void {
    clearInterval(this.#timer);
  }
}

/** The CPU time of this process. It distinguishes a blocked event loop from a stopped process. */
const cpu = (): Nanos => {
  const { user, system } = process.cpuUsage();
  return (user + system) * 1_000;
};
