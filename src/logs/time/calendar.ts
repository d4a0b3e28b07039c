/**
 * Converts the time of a log line back into the day and the time of day that a wall clock showed.
 * Reports print these, and `--once-per` uses them to tell which calendar period a line falls in.
 */
import { isoDate, type Millis, type Nanos, nanosToMillis } from '../../model/time.ts';
import type { LogLine } from './chronology.ts';
import { wallClockIn } from './time-zone.ts';

/** From the time `from` on, the times of a log have this offset from UTC. */
export interface ZoneChange {
  readonly from: Nanos;
  /** Minutes east of Greenwich. */
  readonly offset: number;
}

export interface CalendarOptions {
  /**
   * The earliest time of all logs, in milliseconds since 1970. The `at` of each line counts from
   * it.
   */
  readonly zero: number;
  /**
   * The time zone that the user named. By default, each line is shown in the zone of its own log.
   */
  readonly zone?: string;
  /** False if the logs leave out the year. */
  readonly hasYears: boolean;
  /** The offsets of the log with this index, in the order in which they appeared. */
  readonly offsetsOf: (log: number) => readonly ZoneChange[];
}

const MINUTE = 60_000;

const MONTHS = 'JanFebMarAprMayJunJulAugSepOctNovDec';

export class Calendar {
  readonly #options: CalendarOptions;

  constructor(options: CalendarOptions) {
    this.#options = options;
  }

  /** What a clock on the wall showed, in milliseconds since 1970 as if it were UTC. */
  wallClock({ log, at }: LogLine): Millis {
    const { zero, zone, offsetsOf } = this.#options;
    const moment = zero + Math.floor(nanosToMillis(at));
    if (zone !== undefined) return wallClockIn(zone, moment);
    const offsets = offsetsOf(log);
    // The offset in force at that time. A log whose times name no zone has the offset 0, and so is
    // shown as it was written.
    const { offset = 0 } = offsets.findLast(({ from }) => from <= at) ?? offsets[0] ?? {};
    return moment + offset * MINUTE;
  }

  /** Such as `03:14:07.345`, or `03:14:07` with 0 digits. */
  timeOfDay(line: LogLine, digits: 0 | 3 = 3): string {
    return isoDate(this.wallClock(line)).slice(11, digits === 0 ? 19 : 23);
  }

  /** Such as `2026-03-04`, or `Mar 4` if the logs have no years. */
  day(line: LogLine): string {
    const date = isoDate(this.wallClock(line)).slice(0, 10);
    const monthStart = 3 * (Number(date.slice(5, 7)) - 1);
    return this.#options.hasYears
      ? date
      : `${MONTHS.slice(monthStart, monthStart + 3)} ${Number(date.slice(8))}`;
  }
}
