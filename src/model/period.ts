/** Periods of the calendar, in each of which a job is due once. */
import { UsageError } from './errors.ts';
import type { Millis } from './time.ts';

const MINUTE = 60_000;
const HOUR = 3_600_000;
const DAY = 86_400_000;

/** A stretch of the calendar: the day from midnight to midnight, and not the last 24 hours. */
export interface Period {
  readonly length: Millis;
  readonly words: string;
}

/** A job with an ID of its own is due only once. */
export const EVER: Period = { length: Number.POSITIVE_INFINITY, words: 'history' };

/** A run does not wait for the next period if that is longer. */
export const LONGEST_AWAITED_PERIOD: Millis = MINUTE;

/** In a failover, one copy's timer fires this long after the period begins. */
export const lateTimerOf = ({ length }: Period): Millis => length / 2;

const UNITS: Readonly<Record<string, readonly [length: Millis, word: string, within: number]>> = {
  s: [1_000, 'second', 60],
  m: [MINUTE, 'minute', 60],
  h: [HOUR, 'hour', 24],
  d: [DAY, 'day', 1],
  w: [7 * DAY, 'week', 1],
};

/**
 * `1d`, `15m`.
 * @throws UsageError
 */
export const parsePeriod = (typed: string): Period => {
  const [, count = '1', unit = ''] =
    /^(\d*)\s*(s(?:ec(?:ond)?s?)?|m(?:in(?:ute)?s?)?|h(?:rs?|ours?)?|d(?:ays?)?|w(?:eeks?)?)$/i.exec(
      typed.trim(),
    ) ?? [];
  const [length, word, within] = UNITS[unit.charAt(0).toLowerCase()] ?? [];
  const number = Number(count || 1);
  if (
    length === undefined ||
    word === undefined ||
    within === undefined ||
    number < 1 ||
    within % number !== 0
  ) {
    throw new UsageError(`--once-per ${typed}: no part of the calendar`, {
      hint: 'Such as 10s, 1m, 15m, 1h, 1d or 1w.',
    });
  }
  return { length: number * length, words: number === 1 ? word : `${number}-${word} period` };
};

/** 1970 began on a Thursday, and weeks begin on Monday. */
const MONDAY = 4 * DAY;

const firstStart = ({ length }: Period): Millis => (length === 7 * DAY ? MONDAY : 0);

/** The number of the period in which a time lies. */
export const periodOf = (wallClock: Millis, period: Period): number =>
  Math.floor((wallClock - firstStart(period)) / period.length);

export const startOfPeriod = (number: number, period: Period): Millis =>
  firstStart(period) + number * period.length;
