/**
 * Formats the durations and ranges of a scenario's definition. They are shown exactly, unlike
 * measured times, which are rounded.
 */
import type { Delay, Range } from '../../model/scenario.ts';
import type { Millis } from '../../model/time.ts';

const inBestUnit = (time: Millis): readonly [number: number, unit: string] =>
  Math.abs(time) < 1_000 ? [time, 'ms'] : [time / 1_000, 's'];

/** `340 ms`, `1.5 s`. */
export const timeInWords = (time: Millis): string => inBestUnit(time).join(' ');

/** A scenario may give a duration as `ttl`, which means the length of the lock's lease. */
export const ttlOrTime = (time: Delay): string =>
  typeof time === 'number'
    ? timeInWords(time)
    : { ttl: 'one ttl', renewal: 'the time of one renewal' }[time];

/** `80 to 160 ms`, `0 ms to 1.5 s`, `40 ms`. */
export const rangeInWords = ([min, max]: Range): string => {
  if (min === max) return timeInWords(min);
  const [number, unit] = inBestUnit(min);
  const [, unitOfMax] = inBestUnit(max);
  return `${unit === unitOfMax ? number : timeInWords(min)} to ${timeInWords(max)}`;
};
