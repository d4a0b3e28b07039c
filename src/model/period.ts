/**
 * Calendar periods for `--once-per`, which says that a job is due once in each minute, hour, day
 * and so on. Periods are aligned to the calendar in UTC and numbered from 1970, so two times belong
 * to the same period if they have the same number.
 */

import { UsageError } from './errors.ts';
import { millisIn } from './length-of-time.ts';
import type { Millis } from './time.ts';

const MINUTE = 60_000;
const HOUR = 3_600_000;
const DAY = 86_400_000;

/** A stretch of the calendar: the day from midnight to midnight, and not the last 24 hours. */
export interface Period {
  readonly length: Millis;
  /** The period for messages, such as `day` or `15-minute period`. */
  readonly words: string;
}

/** One endless period, for a job with an ID of its own, which is due only once. */
export const EVER: Period = { length: Number.POSITIVE_INFINITY, words: 'history' };

/** A test waits for the next period to begin only if periods are at most this long. */
export const LONGEST_AWAITED_PERIOD: Millis = MINUTE;

/** In a failover test, the timer of one instance fires this long after the period begins. */
export const lateTimerOf = ({ length }: Period): Millis => length / 2;

interface Unit {
  readonly length: Millis;
  readonly word: string;
  /** The number of units in a period must divide this, so that periods fit the calendar. */
  readonly cycle: number;
}

const UNITS: readonly Unit[] = [
  { length: 7 * DAY, word: 'week', cycle: 1 },
  { length: DAY, word: 'day', cycle: 1 },
  { length: HOUR, word: 'hour', cycle: 24 },
  { length: MINUTE, word: 'minute', cycle: 60 },
  { length: 1_000, word: 'second', cycle: 60 },
];

/**
 * Parses a period such as `1d` or `15m`. A unit alone, such as `day`, means one of it.
 * @throws UsageError if it is unreadable, or does not fit the calendar, as `7m` does not
 */
export const parsePeriod = (typed: string): Period => {
  const length = millisIn(typed.trim().replace(/^(?=[a-z]+$)/i, '1')) ?? 0;
  const unit = UNITS.find((candidate) => length % candidate.length === 0);
  if (!unit || length === 0 || unit.cycle % (length / unit.length) !== 0) {
    throw new UsageError(`--once-per ${typed}: no part of the calendar`, {
      hint: 'Such as 10s, 1m, 15m, 1h, 1d or 1w.',
    });
  }
  const number = length / unit.length;
  return { length, words: number === 1 ? unit.word : `${number}-${unit.word} period` };
};

/** 1970 began on a Thursday, and weeks begin on Monday. */
const MONDAY = 4 * DAY;

/** When period 0 begins. */
const firstStart = ({ length }: Period): Millis => (length === 7 * DAY ? MONDAY : 0);

/** The number of the period in which a time lies. */
export const periodOf = (wallClock: Millis, period: Period): number =>
  Math.floor((wallClock - firstStart(period)) / period.length);

export const startOfPeriod = (number: number, period: Period): Millis =>
  firstStart(period) + number * period.length;
