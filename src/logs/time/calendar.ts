/** Days and times of day, as the clocks behind a log showed them. */
import { isoDate, type Millis, millis, type Nanos } from '../../model/time.ts';
import type { LogLine } from './chronology.ts';
import { wallClockIn } from './time-zone.ts';

export interface ZoneChange {
  readonly from: Nanos;
  /** Minutes east of Greenwich. */
  readonly offset: number;
}

export interface CalendarOptions {
  /** Milliseconds since 1970 from which all logs count. */
  readonly zero: number;
  /** Default: the time zones of the logs. */
  readonly zone?: string;
  /** False if the logs leave out the year. */
  readonly hasYears: boolean;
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
    const moment = zero + Math.floor(millis(at));
    if (zone !== undefined) return wallClockIn(zone, moment);
    const offsets = offsetsOf(log);
    const { offset = 0 } = offsets.findLast(({ from }) => from <= at) ?? offsets[0] ?? {};
    return moment + offset * MINUTE;
  }

  /** `03:14:07.345` */
  timeOfDay(line: LogLine, digits: 0 | 3 = 3): string {
    return isoDate(this.wallClock(line)).slice(11, digits === 0 ? 19 : 23);
  }

  day(line: LogLine): string {
    const date = isoDate(this.wallClock(line)).slice(0, 10);
    const month = 3 * (Number(date.slice(5, 7)) - 1);
    return this.#options.hasYears
      ? date
      : `${MONTHS.slice(month, month + 3)} ${Number(date.slice(8))}`;
  }
}
