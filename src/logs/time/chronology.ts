/**
 * Decides whether one log line was certainly written before another. Timestamps alone do not settle
 * that, since clocks of different machines differ and some logs have only whole seconds. An overlap
 * of two lock holders is reported only if the order of their lines is certain.
 */
import { type Millis, type Nanos, nanosToMillis } from '../../model/time.ts';

export interface LogLine {
  /** Which log, counted from 0. */
  readonly log: number;
  /** Counted from 1. */
  readonly line: number;
  /** Its time, counted from the earliest time of all logs. */
  readonly at: Nanos;
}

export interface ChronologyOptions {
  /** What gives the order. `line`: the line numbers of a single log. `at`: the times. */
  readonly by: 'line' | 'at';
  /** By how much clocks may differ. */
  readonly clockError: Nanos;
  readonly logs: readonly TimedLog[];
  /** The time from which `at` counts, in milliseconds since 1970. */
  readonly zero: Millis;
}

export interface TimedLog {
  /** The resolution of its times. */
  readonly precision: Nanos;
  /**
   * The resolution of its times with a fraction. It is finer where only some workers write whole
   * seconds.
   */
  readonly finestPrecision: Nanos;
  /**
   * Whether its lines stand in the order in which they were written. False if it was put together
   * from several logs.
   */
  readonly isInOrder: boolean;
}

export class Chronology {
  readonly by: 'line' | 'at';
  readonly clockError: Nanos;
  readonly #logs: readonly TimedLog[];
  readonly #zero: Millis;

  constructor({ by, clockError, logs, zero }: ChronologyOptions) {
    this.by = by;
    this.clockError = clockError;
    this.#logs = logs;
    this.#zero = zero;
  }

  /**
   * Whether `one` was certainly written before `other`. A line stamped 10:15:02 may have been
   * written almost a second later, and its clock may be slow as well.
   */
  isBefore(one: LogLine, other: LogLine): boolean {
    return this.by === 'line'
      ? one.line < other.line
      : one.at + this.precisionOf(one) + this.clockError <= other.at;
  }

  /**
   * Whether the times are so coarse that they leave the order open, as when both are 10:15:02.
   * There is no tie within a log whose lines are in order, since the line numbers then decide.
   */
  isTie(one: LogLine, other: LogLine): boolean {
    if (this.by === 'line' || (one.log === other.log && this.#logs[one.log]?.isInOrder)) {
      return false;
    }
    const precision = Math.max(this.precisionOf(one), this.precisionOf(other));
    // The times count as too coarse only if their resolution is worse than the clock error.
    return precision > this.clockError && Math.abs(other.at - one.at) < precision;
  }

  /**
   * The resolution of a line's time. If only some workers of a log write fractions, a time on a
   * full second may come from the others, and so gets the coarser resolution.
   */
  precisionOf({ log, at }: LogLine): Nanos {
    const timed = this.#logs[log];
    if (!timed) return 1;
    const { precision, finestPrecision } = timed;
    if (finestPrecision >= precision) return precision;
    const hasFraction = Math.round(this.#zero + nanosToMillis(at)) % 1_000 !== 0;
    return hasFraction ? finestPrecision : precision;
  }
}
