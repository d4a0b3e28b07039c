/**
 * Records the *stops* of a user's program: times in which it could not run, because it was paused
 * or other processes had the CPU. Time in which it sleeps or works does not count. The judge needs
 * these, so that it does not blame a lock for a lease that ran out on a busy machine.
 *
 * The kernel's counters for each thread are usually sampled ten times a second.
 */

import type { Gap } from '../../model/stored/contender-lines.ts';
import type { every } from '../../model/ticks.ts';
import { type Clock, type Millis, millisToNanos, type Nanos } from '../../model/time.ts';
import {
  descendantsOf,
  ProgramMeter,
  type ProgramTime,
  type ThreadTime,
} from '../../servers/runtime/processor-time.ts';

/** The time between two measurements. */
export const LOOK_EVERY: Millis = 100;
export const RARE_LOOK: Millis = 500;
const SHORTEST_RECORDED_STOP: Nanos = millisToNanos(50);
/** The program's processes are listed anew once in this many measurements. */
const SEARCH_EVERY = 10;
/**
 * The kernel reports a wait for a CPU only after its end. We keep a minute of measurements, to look
 * up the CPU time at the start of that wait.
 */
const MEASUREMENTS_KEPT = 600;

/** `cpu` is the CPU time that the program got during the stop. */
export type Stop = Pick<Gap, 'from' | 'to' | 'cpu'>;

export interface ProgramStopsOptions {
  readonly clock: Clock;
  readonly record: (stop: Stop) => void;
  /** Default: `LOOK_EVERY`. A rarer look misses the short stops. */
  readonly lookEvery?: Millis;
  /** Starts a repeating timer. */
  readonly every: typeof every;
  /** The id of the shell that waits for the program, while one runs. */
  readonly leader: () => number | undefined;
  /** Measures the program. Tests replace it. */
  readonly look?: () => ProgramTime;
}

/** How long the processes have run and waited for a CPU since the last measurement. */
interface CpuUse {
  readonly ran: Nanos;
  /** The longest wait of a single thread, which may be the one that renews the lease. */
  readonly waited: Nanos;
}

export class ProgramStops implements Disposable {
  readonly #options: ProgramStopsOptions;
  readonly #meter = new ProgramMeter();
  readonly #measure: () => ProgramTime;
  #timer: Disposable | undefined;
  #isDisposed = false;
  #threads: ReadonlyMap<number, ThreadTime> = new Map();
  #lastAt: Nanos = 0;
  /** A signal had stopped all its processes at the last measurement. */
  #wasStopped = false;
  /** The total CPU time at each measurement. */
  readonly #cpuTotals: { readonly at: Nanos; readonly sum: Nanos }[] = [];
  /** The stop that has not ended yet. */
  #openStop: { readonly from: Nanos; to: Nanos } | undefined;

  constructor(options: ProgramStopsOptions) {
    this.#options = options;
    this.#measure = options.look ?? measurerOf(this.#meter, options.leader);
  }

  /** Stops are recorded from now on. */
  start(): void {
    if (this.#timer || this.#isDisposed) return;
    this.#threads = this.#measure().threads;
    this.#lastAt = this.#options.clock.now();
    this.#cpuTotals.push({ at: this.#lastAt, sum: 0 });
    const { every, lookEvery = LOOK_EVERY } = this.#options;
    this.#timer = every(lookEvery, () => this.look());
  }

  /**
   * Takes one measurement. If the program could not run for at least half of the time since the
   * last one, a stop begins or goes on.
   */
  look(): void {
    const { threads, stopped } = this.#measure();
    const now = this.#options.clock.now();
    const since = this.#lastAt;
    const { ran, waited } = cpuUseSince(this.#threads, threads);
    this.#cpuTotals.push({ at: now, sum: (this.#cpuTotals.at(-1)?.sum ?? 0) + ran });
    if (this.#cpuTotals.length > MEASUREMENTS_KEPT) this.#cpuTotals.shift();
    // A program that a signal had stopped at both measurements has lost the whole interval.
    // Otherwise its wait for a CPU is taken to have ended just now. That wait may span many
    // intervals, but counts only back to the oldest measurement.
    const oldestMeasurement = this.#cpuTotals[0]?.at ?? since;
    const from = stopped && this.#wasStopped ? since : Math.max(now - waited, oldestMeasurement);
    const hasLostHalfOfInterval = now - from >= (now - since) / 2;
    if (hasLostHalfOfInterval) {
      this.#openStop = { from: Math.min(from, this.#openStop?.from ?? from), to: now };
    } else {
      this.#recordStop();
    }
    this.#threads = threads;
    this.#wasStopped = stopped;
    this.#lastAt = now;
  }

  #recordStop(): void {
    const stop = this.#openStop;
    this.#openStop = undefined;
    if (stop && stop.to - stop.from > SHORTEST_RECORDED_STOP) {
      this.#options.record({ ...stop, cpu: this.#ranBetween(stop.from, stop.to) });
    }
  }

  #ranBetween(from: Nanos, to: Nanos): Nanos {
    const cpuUntil = (moment: Nanos): Nanos =>
      this.#cpuTotals.findLast(({ at }) => at <= moment)?.sum ?? 0;
    return cpuUntil(to) - cpuUntil(from);
  }

  [Symbol.dispose](): void {
    this.#isDisposed = true;
    this.#timer?.[Symbol.dispose]();
    this.#meter[Symbol.dispose]();
    this.#recordStop();
  }
}

const cpuUseSince = (
  before: ReadonlyMap<number, ThreadTime>,
  now: ReadonlyMap<number, ThreadTime>,
): CpuUse => {
  let ran = 0;
  let waited = 0;
  for (const [thread, time] of now) {
    const last = before.get(thread) ?? { ran: 0, waited: 0 };
    ran += time.ran - last.ran;
    waited = Math.max(waited, time.waited - last.waited);
  }
  return { ran, waited };
};

const measurerOf = (
  meter: ProgramMeter,
  leader: ProgramStopsOptions['leader'],
): (() => ProgramTime) => {
  let pids: number[] = [];
  let measurementCount = 0;
  return () => {
    const pid = leader();
    if (measurementCount % SEARCH_EVERY === 0 || pids.length === 0) {
      pids = pid === undefined ? [] : descendantsOf(pid);
    }
    measurementCount += 1;
    return meter.measure(pids);
  };
};
