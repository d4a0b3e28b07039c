/**
 * Finds and parses the timestamps of a log: dates in the usual forms, times of day, and numbers
 * such as milliseconds since 1970. Each result also says how precise the time is and what it counts
 * from, since that decides whether it can be compared with the times of another log.
 */
import type { Nanos } from '../../model/time.ts';
import { mayComeTwice, offsetAtWallTime } from './time-zone.ts';
import { mayMean, UNCERTAIN_ZONES } from './zone-names.ts';

/**
 * What a time counts from. Only times with the same origin can be compared.
 * - `utc`: a date with a known offset, or a number that counts from 1970.
 * - `local`: a date without a time zone.
 * - `yearless`: a date without a year, as syslog writes it.
 * - `daytime`: a time of day without a date.
 * - `unknown`: a number that is no date, such as the uptime of a machine.
 */
export type Epoch = 'utc' | 'local' | 'yearless' | 'daytime' | 'unknown';

export interface LogTime {
  readonly epoch: Epoch;
  /** Whole milliseconds since 1970, or since the unknown origin. */
  readonly millis: number;
  /** The nanoseconds after `millis`. */
  readonly nanos: number;
  /** The resolution of the log: a time in whole seconds may be almost a second too early. */
  readonly precision: Nanos;
  /** Minutes east of Greenwich, if the time names its zone. */
  readonly offset?: number;
  /**
   * A zone name that gave no offset, such as CST. The time compares only with others of that name.
   */
  readonly unresolvedZone?: string;
  /**
   * Set if the time names no zone, and falls in the hour that comes twice when summer time ends.
   */
  readonly isTwice?: true;
}

const SECOND: Nanos = 1e9;
const MILLI: Nanos = 1e6;

const MONTHS = ['jan', 'feb', 'mar', 'apr', 'may', 'jun', 'jul', 'aug', 'sep', 'oct', 'nov', 'dec'];
const MONTH = `(?<monthName>${MONTHS.join('|')})[a-z]*`;
const HOURS = '(?<hour>\\d{1,2}):(?<minute>\\d\\d)';
const SECONDS = ':(?<second>\\d\\d)(?:[.,](?<fraction>\\d{1,9}))?';
const AM_OR_PM = '(?:\\s?(?<half>[ap])\\.?m\\b\\.?)?';
const CLOCK = `${HOURS}(?:${SECONDS})?${AM_OR_PM}`;
/** Hours east of Greenwich. Names that several zones share, such as CST and IST, are left out. */
const HOURS_BY_ZONE_NAME = new Map(
  Object.entries({
    z: 0,
    utc: 0,
    gmt: 0,
    cet: 1,
    cest: 2,
    eet: 2,
    eest: 3,
    msk: 3,
    jst: 9,
    kst: 9,
    aest: 10,
    aedt: 11,
    est: -5,
    edt: -4,
    mst: -7,
    mdt: -6,
    pst: -8,
    pdt: -7,
  }),
);
const OFFSET =
  '(?:UTC|GMT)?(?<sign>[+-])(?<hours>\\d\\d|(?<=[CT].)\\d):?(?<minutes>\\d\\d)?(?!\\d)';
const ZONE = `(?:\\s?(?:${OFFSET}|(?<zoneName>${[...HOURS_BY_ZONE_NAME.keys()].join('|')})\\b(?!-\\w)))?`;
/**
 * The name of any zone, in capitals only. Even a clear name such as CET may stay unresolved, since
 * the forms without a year do not parse a zone.
 */
const ANY_ZONE = `(${[...UNCERTAIN_ZONES, ...HOURS_BY_ZONE_NAME.keys()].join('|').toUpperCase()})\\b(?!-\\w)`;
const ZONE_AFTER_TIME = new RegExp(`^ ?${ANY_ZONE}`);
const ZONE_IN_TIME = new RegExp(`[\\d ]${ANY_ZONE}`);

/** What may stand between a date and its time. */
const JOINER = '[T_+@|,/:-]';
const GAP = `(?:${JOINER}|,?\\s+(?:[@|-] )?)`;
const MONTH_AND_DAY = '(?<month>0[1-9]|1[0-2])(?<day>0[1-9]|[12]\\d|3[01])';

const ANY_CLOCK = /\d:\d\d/;

/** The forms of a date or time. If several match in a line, the one furthest left is taken. */
const FORMS: readonly RegExp[] = [
  // 2026-03-04T10:15:02.120Z · 2026/03/04 10:15:02 · 2026-03-04 10:15:02,120
  `(?<year>\\d{4})[-/.](?<month>\\d\\d?)[-/.](?<day>\\d\\d?)${GAP}${CLOCK}${ZONE}`,
  // 20260304-10:15:02
  `(?<year>20\\d\\d)${MONTH_AND_DAY}${GAP}${CLOCK}${ZONE}`,
  // 04/Mar/2026:10:15:02 +0000 · 4 Mar 2026 10:15:02 GMT
  `(?<day>\\d{1,2})[ /-]${MONTH}[ /-](?<year>\\d{4})[: ,]+${CLOCK}${ZONE}`,
  // Wed Mar  4 10:15:02 UTC 2026 · Mar 4, 2026 10:15:02 AM
  `${MONTH}\\.?\\s+(?<day>\\d{1,2}),?\\s+(?<year>\\d{4}),?\\s+(?:@\\s+)?${CLOCK}${ZONE}`,
  `${MONTH}\\s+(?<day>\\d{1,2})\\s+${CLOCK}${ZONE}(?:\\s+[A-Z]{3,4})?\\s+(?<year>(?:19|20)\\d\\d)\\b`,
  // Mar  4 10:15:02
  `${MONTH}\\s+(?<day>\\d{1,2})\\s+${CLOCK}`,
  // 04.03.2026 10:15:02. In a date with dots, the day comes first.
  `(?<day>\\d{1,2})\\.(?<month>\\d{1,2})\\.(?<year>\\d{4})[, ]+${CLOCK}${ZONE}`,
  // 3/4/2026 10:15:02, in which either number may be the month
  `(?<firstNumber>\\d{1,2})/(?<secondNumber>\\d{1,2})/(?<year>\\d{4})[, ]+${CLOCK}${ZONE}`,
  // I0304 10:15:02.120000, as Kubernetes writes it
  `\\b[IWEF](?<month>[01]\\d)(?<day>[0-3]\\d) ${CLOCK}`,
  // 0304+10:15:02. Before a space, a bar or a comma, four digits are more often a process ID.
  `(?<![\\w-])${MONTH_AND_DAY}[T_+-]${HOURS}${SECONDS}`,
  // 10:15:02
  `${HOURS}${SECONDS}${AM_OR_PM}`,
].map((form) => new RegExp(`(?<![\\d:.])${form}(?!\\d)`, 'i'));

const NUMBER = /^(-?\d+)(?:\.(\d+))?$/;
/** A leap year, to count the days of dates that do not name theirs. It is never shown. */
const SOME_YEAR = 2024;
const HALF_DAY = 12 * 3_600_000;

/**
 * The units of numeric times: seconds, milli-, micro- and nanoseconds. `digits` is how many digits
 * stand for parts of a second. A number that gives a date between 2008 and 2099 in one of these
 * units counts from 1970. Any other has an unknown origin.
 */
const UNITS: readonly { readonly digits: number; readonly nanos: Nanos }[] = [
  { digits: 0, nanos: SECOND },
  { digits: 3, nanos: MILLI },
  { digits: 6, nanos: 1e3 },
  { digits: 9, nanos: 1 },
];
const EARLIEST_SECONDS = 1.2e9;
const LATEST_SECONDS = 4.1e9;

export interface TimeInText {
  readonly from: number;
  readonly to: number;
}

/** A time is looked for only this far into a line. One further right belongs to the message. */
const SEARCHED_CHARACTERS = 200;

/**
 * Reads the times of one log. Pass them in the order of their lines, since earlier times decide the
 * unit, the order of day and month, and the day of a time without a date.
 */
export class LogTimes {
  readonly #zone: string | undefined;
  /**
   * The form of the last time that was read, and of the last that was found in a line. Each is
   * tried first.
   */
  #lastReadForm: RegExp | undefined;
  #lastFoundForm: RegExp | undefined;
  #unit: (typeof UNITS)[number] | 'unknown' | undefined;
  /** Whether 03/04/2026 is the 3rd of April. Undefined until a number above 12 settles it. */
  #dayFirst: boolean | undefined;
  #hasGuessedMonth = false;
  #finestPrecision: Nanos = Number.POSITIVE_INFINITY;
  /** For times without a date: the last one, and the days that have passed since the first. */
  #lastTimeOfDay = 0;
  #daysPassed = 0;

  /** @param zone The zone of times that do not name theirs, such as `Europe/Berlin` or `+01:00`. */
  constructor(zone?: string) {
    this.#zone = zone;
  }

  /**
   * A date such as 03/04/2026 was taken for March, and no other date has confirmed that the month
   * comes first.
   */
  get isAmbiguous(): boolean {
    return this.#hasGuessedMonth && this.#dayFirst !== false;
  }

  /** @returns undefined if the value is no time */
  read(value: string): LogTime | undefined {
    return NUMBER.test(value) ? this.#readNumber(value) : this.#readDate(value);
  }

  /** The first time in a line of text. */
  find(line: string): TimeInText | undefined {
    const head = line.slice(0, SEARCHED_CHARACTERS);
    const matchOfLastForm = this.#lastFoundForm?.exec(head);
    // At the start of the line, or after one bracket, no other time can come before it.
    if (matchOfLastForm && matchOfLastForm.index <= 1) return withZoneName(matchOfLastForm);
    // A leading number of seconds, milli-, micro- or nanoseconds since 1970.
    const number = /^\W{0,3}(\d{10}(?:\.\d+)?|\d{13}|\d{16}|\d{19})(?!\d)/.exec(head);
    if (number?.[1] !== undefined) {
      const from = number[0].length - number[1].length;
      return { from, to: number[0].length };
    }
    if (!ANY_CLOCK.test(head)) return undefined;
    let first: RegExpExecArray | undefined;
    for (const form of FORMS) {
      const match = form.exec(head);
      if (match && (!first || match.index < first.index)) {
        first = match;
        this.#lastFoundForm = form;
      }
    }
    return first && withZoneName(first);
  }

  #readDate(text: string): LogTime | undefined {
    let match = this.#lastReadForm?.exec(text);
    if (match?.index !== 0) {
      this.#lastReadForm = FORMS.find((form) => form.test(text));
      match = this.#lastReadForm?.exec(text);
    }
    const parts = match?.groups;
    if (!parts) return undefined;
    const { second, fraction = '', year } = parts;
    const wall = this.#wallClock(parts);
    if (Number.isNaN(wall)) return undefined;
    const millis = Number(fraction.slice(0, 3).padEnd(3, '0'));
    const nanos = Number(fraction.slice(3).padEnd(6, '0'));
    const isDated = parts['day'] !== undefined || parts['firstNumber'] !== undefined;
    const zoneOffset = offsetOf(parts);
    // A date that names no zone is in that of `--zone`, if given.
    const offset =
      zoneOffset ??
      (isDated && this.#zone !== undefined ? offsetAtWallTime(this.#zone, wall) : undefined);
    return {
      epoch: isDated ? epochOfDate(year, offset) : 'daytime',
      millis: (isDated ? wall : this.#withDaysPassed(wall)) + millis - (offset ?? 0) * 60_000,
      nanos,
      precision: this.#precision(
        second === undefined ? 60 * SECOND : SECOND / 10 ** fraction.length,
      ),
      ...(offset !== undefined && { offset }),
      ...(zoneOffset === undefined && this.#zoneDoubts(text, isDated ? wall : undefined, offset)),
    };
  }

  /**
   * What is uncertain about a time that has no offset of its own. `offset` is that of `--zone`, if
   * given.
   */
  #zoneDoubts(
    text: string,
    wall: number | undefined,
    offset: number | undefined,
  ): Pick<LogTime, 'unresolvedZone' | 'isTwice'> {
    const name = ZONE_IN_TIME.exec(text)?.[1];
    // A name such as CST is settled only if `--zone` has one of the offsets that it may stand for.
    return {
      ...(name !== undefined && !mayMean(name, offset) && { unresolvedZone: name }),
      ...(wall !== undefined && mayComeTwice(wall, this.#zone) && { isTwice: true }),
    };
  }

  /**
   * The resolution of the log. Go leaves out zeros at the end of a fraction, so the finest time so
   * far stands for all.
   */
  #precision(precisionOfTime: Nanos): Nanos {
    this.#finestPrecision = Math.min(this.#finestPrecision, Math.max(1, precisionOfTime));
    return this.#finestPrecision;
  }

  /**
   * The date and time in whole seconds, as milliseconds since 1970 as if it were UTC. NaN if a part
   * is out of range.
   */
  #wallClock(parts: Readonly<Record<string, string | undefined>>): number {
    const { year, minute, second = '0', half } = parts;
    const hour = Number(parts['hour']);
    const [month, day] = this.#monthAndDay(parts);
    const hours = half === undefined ? hour : (hour % 12) + (half.toLowerCase() === 'p' ? 12 : 0);
    if (
      hours > 24 ||
      Number(minute) > 59 ||
      Number(second) > 60 ||
      month < 0 ||
      month > 11 ||
      day < 1 ||
      day > 31
    ) {
      return Number.NaN;
    }
    return Date.UTC(Number(year ?? SOME_YEAR), month, day, hours, Number(minute), Number(second));
  }

  /**
   * The month counts from 0, and the day from 1. In a date such as 3/4/2026, the month is taken to
   * come first, until a number above 12 shows the order of this log.
   */
  #monthAndDay({
    monthName,
    month,
    day,
    firstNumber,
    secondNumber,
  }: Readonly<Record<string, string | undefined>>): readonly [month: number, day: number] {
    if (firstNumber !== undefined && secondNumber !== undefined) {
      if (Number(firstNumber) > 12) this.#dayFirst = true;
      else if (Number(secondNumber) > 12) this.#dayFirst = false;
      this.#hasGuessedMonth ||= this.#dayFirst === undefined && firstNumber !== secondNumber;
      return this.#dayFirst
        ? [Number(secondNumber) - 1, Number(firstNumber)]
        : [Number(firstNumber) - 1, Number(secondNumber)];
    }
    return [
      monthName === undefined
        ? Number(month ?? 1) - 1
        : MONTHS.indexOf(monthName.toLowerCase().slice(0, 3)),
      Number(day ?? 1),
    ];
  }

  /**
   * Keeps times without a date increasing: a jump back by more than half a day means that midnight
   * has passed.
   */
  #withDaysPassed(wall: number): number {
    if (wall < this.#lastTimeOfDay - HALF_DAY) this.#daysPassed += 1;
    this.#lastTimeOfDay = wall;
    return wall + this.#daysPassed * 2 * HALF_DAY;
  }

  /** The digits are split as text, since a double cannot hold nanoseconds since 1970 exactly. */
  #readNumber(text: string): LogTime | undefined {
    const [, whole = '', fraction = ''] = NUMBER.exec(text) ?? [];
    this.#unit ??= UNITS.find(({ digits }) => isDate(Number(whole) / 10 ** digits)) ?? 'unknown';
    if (this.#unit === 'unknown') {
      // The unit is unknown, and only the order of these numbers counts. So the whole part is taken
      // as nanoseconds.
      const count = Number(whole);
      return {
        epoch: 'unknown',
        millis: Math.floor(count / MILLI),
        nanos: ((count % MILLI) + MILLI) % MILLI,
        precision: 1,
      };
    }
    const { digits, nanos } = this.#unit;
    const seconds = digits === 0 ? whole : whole.slice(0, -digits);
    const subsecondDigits = (digits === 0 ? '' : whole.slice(-digits)) + fraction;
    return {
      epoch: 'utc',
      millis: Number(seconds) * 1_000 + Number(subsecondDigits.slice(0, 3).padEnd(3, '0')),
      nanos: Number(subsecondDigits.slice(3, 9).padEnd(6, '0')),
      precision: this.#precision(nanos / 10 ** fraction.length),
    };
  }
}

const epochOfDate = (year: string | undefined, offset: number | undefined): Epoch => {
  if (year === undefined) return 'yearless';
  return offset === undefined ? 'local' : 'utc';
};

/** The place of a matched time, including the name of a zone right after it. */
const withZoneName = ({ index, input, 0: time }: RegExpExecArray): TimeInText => {
  const end = index + time.length;
  return { from: index, to: end + (ZONE_AFTER_TIME.exec(input.slice(end))?.[0].length ?? 0) };
};

const isDate = (seconds: number): boolean => seconds > EARLIEST_SECONDS && seconds < LATEST_SECONDS;

/** Minutes east of Greenwich, if the time names its zone. */
const offsetOf = ({
  zoneName,
  sign,
  hours,
  minutes = '0',
}: Readonly<Record<string, string | undefined>>): number | undefined => {
  if (zoneName !== undefined) return 60 * (HOURS_BY_ZONE_NAME.get(zoneName.toLowerCase()) ?? 0);
  return sign === undefined
    ? undefined
    : (sign === '-' ? -1 : 1) * (Number(hours) * 60 + Number(minutes));
};
