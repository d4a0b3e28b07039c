/**
 * Recognises times among the values of rows. Two repeats may fall into the same second, so they
 * alone would not show that a value comes from the clock.
 */

import type { Millis } from '../../../model/time.ts';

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

const DATE_AND_TIME = /^(\d{4}-\d\d-\d\d)[T ](\d\d:\d\d)[\d:.]*(?:([+-]\d\d):?(\d\d)?|Z| UTC)?$/;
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

/** A time without a zone may be in UTC or in local time, so it has two meanings. */
const momentsIn = (value: string | null | undefined): number[] => {
  const seconds = UNIX_TIME.exec(value ?? '')?.[1];
  if (seconds) return [1_000 * Number(seconds)];
  const [, date, time, hours, minutes = '00'] = DATE_AND_TIME.exec(value ?? '') ?? [];
  const zones = hours ? [`${hours}:${minutes}`] : ['Z', ''];
  return date ? zones.map((zone) => Date.parse(`${date}T${time}${zone}`)) : [];
};

export const isClockReading = (value: string | null, { from, to }: Period): boolean =>
  momentsIn(value).some((at) => at >= from - CLOCK_MARGIN && at <= to + CLOCK_MARGIN);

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
  const time = /^(\d{4}-\d\d-\d\d)[T ]([\d:.]+)/.exec(value ?? '');
  return time ? Date.parse(`${time[1]}T${time[2]}Z`) / 1_000 : Number(value || Number.NaN);
};

/** Whether the value is a time, or contains a time of day, as the date in an HTTP header does. */
export const hasTime = (value: string | null, now: Period): boolean =>
  /\d:\d\d:\d\d/.test(value ?? '') || hoursAhead(value, now) !== undefined;

/** Whether it has fractions of a second, so that a later reading of the clock is another value. */
export const isPrecise = (value: string | null): boolean =>
  /\.0*[1-9]|^\d{10}0*[1-9]/.test(value ?? '');

const PRECISE_TIME = /^(\d{4}-\d\d-\d\d)[T ](\d\d:\d\d:\d\d)(?:\.(\d{1,9}))?(Z|[+-][\d:]+)?$/;
/** A second, a millisecond and a microsecond, in nanoseconds. */
const PRECISIONS = [1e9, 1e6, 1e3];

const preciseTimeIn = (value: string | null | undefined) => {
  const [, date, time, fraction = '', zone] = PRECISE_TIME.exec(value ?? '') ?? [];
  if (!date) return undefined;
  const seconds = Date.parse(`${date}T${time}Z`) / 1_000;
  return { seconds, nanos: Number(fraction.padEnd(9, '0')), zone };
};

/**
 * Whether a time has only been cut or rounded. That happens when an application reads it into a less
 * precise type, such as a `Date` of JavaScript, and writes it back. On young data, the result would
 * otherwise pass for a new reading of the clock, so that a verdict would depend on the test's speed.
 */
export const hasOnlyLostPrecision = (
  value: string | null | undefined,
  oldValue: string | null | undefined,
): boolean => {
  const time = preciseTimeIn(value);
  const old = preciseTimeIn(oldValue);
  if (!time || !old || time.zone !== old.zone) return false;
  const nanos = 1e9 * (time.seconds - old.seconds) + time.nanos;
  return PRECISIONS.some((unit) =>
    [Math.floor, Math.round].some((shorten) => unit * shorten(old.nanos / unit) === nanos),
  );
};
