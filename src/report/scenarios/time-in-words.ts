/**
 * Formats the durations and ranges of a scenario. They are exact, unlike measured ones, which are
 * rounded.
 */
import type { Range } from '../../model/scenario.ts';
import type { Millis } from '../../model/time.ts';

const split = (time: Millis): readonly [number: number, unit: string] =>
  Math.abs(time) < 1_000 ? [time, 'ms'] : [time / 1_000, 's'];

/** `340 ms`, `1.5 s`. */
export const timeInWords = (time: Millis): string => split(time).join(' ');

export const ttlOrTime = (time: Millis | 'ttl'): string =>
  time === 'ttl' ? 'one ttl' : timeInWords(time);

/** `80 to 160 ms`, `0 ms to 1.5 s`, `40 ms`. */
export const rangeInWords = ([least, most]: Range): string => {
  if (least === most) return timeInWords(least);
  const [number, unit] = split(least);
  const [, unitOfMost] = split(most);
  return `${unit === unitOfMost ? number : timeInWords(least)} to ${timeInWords(most)}`;
};
