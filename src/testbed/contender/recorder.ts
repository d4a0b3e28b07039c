/**
 * Writes the events of a contender into the run's history. It also records *gaps*: times in which
 * the contender's event loop did not run, because of a fault or a busy machine. A gap shows the
 * judge why a holder has outlasted its lease.
 *
 * A timer ticks regularly, and a tick that comes late reveals a gap.
 */

import type { HistoryWriter } from '../../history/writer.ts';
import type { Body } from '../../model/event.ts';
import { every } from '../../model/ticks.ts';
import { type Clock, type Nanos, nanosToMillis } from '../../model/time.ts';
import { SHORTEST_GAP } from '../../model/tolerances.ts';
import { ownCpuTime } from '../../servers/runtime/processor-time.ts';

/**
 * The time between two ticks: 20 ms, since the shortest recorded gap is 50 ms. A recorded gap
 * may begin one tick before the real pause, and the judge tolerates up to 25 ms of that. More ticks
 * would cost CPU time.
 */
const TICK = 0.4 * nanosToMillis(SHORTEST_GAP);

/** How gaps are measured. */
export interface Ticks {
  readonly every: typeof every;
  /** The contender's CPU time so far. */
  readonly used: () => Nanos;
}

const USUAL_TICKS: Ticks = { every, used: ownCpuTime };

/** A hold of the user's program, which may leave the critical section without telling us. */
interface ProgramHold {
  recordIfInside(): Promise<void>;
}

export class Recorder implements Disposable {
  readonly #writer: HistoryWriter;
  readonly #clock: Clock;
  readonly #onWrite: () => void;
  #timer: Disposable | undefined;
  #lastTick: Nanos = Number.POSITIVE_INFINITY;
  #ticks = USUAL_TICKS;
  #lastCpu: Nanos = 0;
  #ended = false;
  #watchedHold: ProgramHold | undefined;

  constructor(writer: HistoryWriter, clock: Clock, onWrite: () => void) {
    this.#writer = writer;
    this.#clock = clock;
    this.#onWrite = onWrite;
  }

  /** Gaps are recorded from now on. */
  watchGaps(overrides: Partial<Ticks> = {}): void {
    if (this.#timer || this.#ended) return;
    const ticks = { ...USUAL_TICKS, ...overrides };
    this.#ticks = ticks;
    this.#timer = ticks.every(TICK, () => this.#tick());
    this.#tick();
  }

  /** Checks this hold after each gap, until `stopWatchingHold` is called. */
  watchHold(hold: ProgramHold): void {
    this.#watchedHold = hold;
  }

  stopWatchingHold(): void {
    this.#watchedHold = undefined;
  }

  /** If a hold is being watched, records whether its program is still in the critical section. */
  checkWatchedHold(): Promise<void> {
    return this.#watchedHold?.recordIfInside() ?? Promise.resolve();
  }

  /** Writes an event with the current time. A gap that has just ended is written before it. */
  record(body: Body): void {
    if (this.#ended) return;
    if (this.#timer) this.#tick();
    this.#writer.append(body, this.#clock.now());
    this.#onWrite();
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
    return this.#clock.now() - this.#lastTick > SHORTEST_GAP;
  }

  #tick(): void {
    const now = this.#clock.now();
    const used = this.#ticks.used();
    if (now - this.#lastTick > SHORTEST_GAP) {
      const cpu = used - this.#lastCpu;
      this.#writer.append({ type: 'gap', from: this.#lastTick, to: now, cpu }, now);
      this.#onWrite();
      void this.checkWatchedHold();
    }
    this.#lastTick = now;
    this.#lastCpu = used;
  }

  [Symbol.dispose](): void {
    this.#ended = true;
    this.#timer?.[Symbol.dispose]();
  }
}
