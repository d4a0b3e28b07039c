/**
 * Recognises times among the values of rows. Two repeats may fall into the same second, so they
 * alone would not show that a value comes from the clock.
 */

import type { Millis } from '../../../../model/time.ts';

/** A time may be rounded, and the clock of a container may differ a little from ours. */
const CLOCK_MARGIN: Millis = 60_000;
/** The setup and the recorded client may have written a row this long before the first trial. */
const AGE_OF_DATA: Millis = 10 * 60_000;
const HOUR: Millis = 3_600_000;
const YEAR_AND_MORE: Millis = 400 * 24 * HOUR;
/**
 * Makes hours round up from 23 minutes on, instead of 30. A deadline near the point of rounding
 * could fall on either side, and one of 23 minutes is much rarer than one of 30.
 */
const ROUNDING_SHIFT: Millis = 7 * 60_000;

/**
 * A time further ahead than this is a deadline. Few applications choose 23 minutes, so a deadline
 * seldom lies near this limit.
 */
const NEAR_FUTURE: Millis = 23 * 60_000;

const DATE_AND_TIME = /^(\d{4}-\d\d-\d\d)[T ](\d\d:\d\d)(:\d\d)?(?:\.(\d+))?(.*)$/;
/** What may follow a time of day, such as `Z`, `+00`, `-0330 NST` or `+01:00[Europe/Paris]`. */
const ZONE = /^(?: ?(?:([+-]\d\d):?(\d\d)?|(Z|UTC))(?: [A-Z]{3,5}|\[[\w/]+\])?)?$/;
/** Seconds, milliseconds, microseconds or nanoseconds since 1970. This captures the seconds. */
const UNIX_TIME = /^(\d{10})(?:\d{3}){0,3}(?:\.\d+)?$/;

const DATE_IN_TEXT = /\d{4}-\d\d-\d\d[ T][\d:.]+/g;
/** The seconds or milliseconds since 1970. A large amount looks just the same. */
const UNIX_TIME_IN_TEXT = /\b[12]\d{9}(?:\d{3}|\.\d+)?\b/g;

/** Hides only what is certainly a time: a date with its time of day. */
export const withoutDates = (text: string): string => text.replaceAll(DATE_IN_TEXT, 'time');

export const withoutTimes = (text: string): string =>
  withoutDates(text).replaceAll(UNIX_TIME_IN_TEXT, 'time');

/** The time of the test so far. Both ends are in milliseconds since 1970. */
export interface Period {
  readonly from: number;
  readonly to: number;
}

interface DateTime {
  /** Up to the whole second, such as `2030-01-01T10:00:59`. */
  readonly text: string;
  readonly nanos: number;
  /** Such as `+05:30`. Undefined if the value names no zone. */
  readonly offset: string | undefined;
}

const dateTimeIn = (value: string | null | undefined): DateTime | undefined => {
  const [, date, time, seconds = ':00', fraction = '', rest = ''] =
    DATE_AND_TIME.exec(value ?? '') ?? [];
  const zone = date && ZONE.exec(rest);
  if (!zone) return undefined;
  const [, hours, minutes = '00', utc] = zone;
  return {
    text: `${date}T${time}${seconds}`,
    nanos: Number(fraction.padEnd(9, '0').slice(0, 9)),
    offset: hours ? `${hours}:${minutes}` : utc && '+00:00',
  };
};

/** The whole seconds since 1970, as if the time were in UTC. */
const secondsOf = ({ text }: DateTime): number => Date.parse(`${text}Z`) / 1_000;

/** Cut to the second. A time without a zone may be in UTC or in local time, so it has two meanings. */
const momentsIn = (value: string | null | undefined): number[] => {
  const seconds = UNIX_TIME.exec(value ?? '')?.[1];
  if (seconds) return [1_000 * Number(seconds)];
  const time = dateTimeIn(value);
  if (!time) return [];
  return (time.offset ? [time.offset] : ['Z', '']).map((zone) => Date.parse(time.text + zone));
};

/** Whether the clock can have given this value. `isFromClock` knows better from the repeats. */
export const isClockReading = (value: string | null, { from, to }: Period): boolean =>
  momentsIn(value).some((at) => at >= from - CLOCK_MARGIN && at <= to + CLOCK_MARGIN);

/**
 * Whether a time that passes for a reading of the clock lies before the test. A time that may have
 * been cut to its second or its minute must do so by that whole unit.
 */
export const isFromJustBefore = (value: string, { from }: Period): boolean =>
  momentsIn(value).some((at) => {
    const unit = at % 60_000 === 0 ? 60_000 : 1_000;
    return at >= from - CLOCK_MARGIN && at + (isPrecise(value) ? 1 : unit) <= from;
  });

/** @param now in milliseconds since 1970 */
export const liesAfter = (value: string, now: number): boolean =>
  momentsIn(value).some((at) => at > now);

/**
 * Whether a value is a time, but no new deadline. A deadline that has only slid a little is not new.
 * @param now when it was written, in milliseconds since 1970
 */
export const isMereTime = (value: string | null, oldValue: string | null, now: number): boolean => {
  const [oldAt = Number.NaN] = momentsIn(oldValue);
  const moments = momentsIn(value);
  const [at = Number.NaN] = moments;
  const isAmount = !dateTimeIn(value) && !(Math.abs(at - now) < YEAR_AND_MORE);
  const isNear = at < now || moments.some((moment) => Math.abs(moment - now) < NEAR_FUTURE);
  return !isAmount && (isNear || Math.abs(at - oldAt) < NEAR_FUTURE);
};

/** A large amount of money looks like a Unix time too, so only the coming year counts. */
const isDeadlineMoved = (
  value: string | null,
  oldValue: string | null | undefined,
  now: Period,
  most: Millis,
): boolean => {
  const [at = Number.NaN] = momentsIn(oldValue);
  const isDeadline = at > now.from && at < now.to + YEAR_AND_MORE;
  return isDeadline && isClockReading(value, { from: at, to: at + most });
};

/** Whether a deadline has moved by no more than the margin, as a new session's expiry does. */
export const isRefreshed = (
  value: string | null,
  oldValue: string | null | undefined,
  now: Period,
): boolean => isDeadlineMoved(value, oldValue, now, 0);

/** Whether a deadline has moved by no more than the clock can have since the data was written. */
export const mayHaveSlid = (value: string | null, oldValue: string, now: Period): boolean =>
  isDeadlineMoved(value, oldValue, now, now.to - now.from + AGE_OF_DATA);

/** How far a time lies ahead, in whole hours. Undefined for any other value. */
export const hoursAhead = (value: string | null, now: Period): number | undefined => {
  const ahead = (momentsIn(value)[0] ?? Number.NaN) - now.to;
  return Math.abs(ahead) < 5 * YEAR_AND_MORE
    ? Math.round((ahead + ROUNDING_SHIFT) / HOUR)
    : undefined;
};

/** A number as it is, and a time in seconds. NaN for any other value. */
export const amountIn = (value: string | null | undefined): number => {
  const time = dateTimeIn(value);
  return time
    ? secondsOf(time) + Math.floor(time.nanos / 1e6) / 1_000
    : Number(value || Number.NaN);
};

/** Whether the value is a time, or contains a time of day, as the date in an HTTP header does. */
export const hasTime = (value: string | null, now: Period): boolean =>
  /\d:\d\d:\d\d/.test(value ?? '') || hoursAhead(value, now) !== undefined;

/** Whether it has fractions of a second, so that a later reading of the clock is another value. */
export const isPrecise = (value: string | null): boolean =>
  /\.0*[1-9]|^\d{10}0*[1-9]/.test(value ?? '');

/** A second, a millisecond and a microsecond, in nanoseconds. */
const PRECISIONS = [1e9, 1e6, 1e3];

/**
 * Whether a time has only been cut or rounded. That happens when an application reads it into a less
 * precise type, such as a `Date` of JavaScript, and writes it back. On young data, the result would
 * otherwise pass for a new reading of the clock, so that a verdict would depend on the test's speed.
 */
export const hasOnlyLostPrecision = (
  value: string | null | undefined,
  oldValue: string | null | undefined,
): boolean => {
  const time = dateTimeIn(value);
  const old = dateTimeIn(oldValue);
  if (!time || !old || time.offset !== old.offset) return false;
  const nanos = 1e9 * (secondsOf(time) - secondsOf(old)) + time.nanos;
  return PRECISIONS.some((unit) =>
    [Math.floor, Math.round].some((shorten) => unit * shorten(old.nanos / unit) === nanos),
  );
};
