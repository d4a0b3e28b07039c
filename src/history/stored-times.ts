/** Reads the Unix times in a stored value. A lock may keep the end of its lease there, or the time of its last renewal. */
import type { Millis } from '../model/time.ts';

/** A Unix time in seconds, milliseconds, microseconds or nanoseconds. Its first ten digits are the seconds. */
const UNIX_TIME = /(?<![\dA-Za-z.])(\d{10})(?:\.(\d+)|((?:\d{3}){1,3}))?(?![\dA-Za-z])/g;

/** A number that is further from the present is no time of a lock. */
const FURTHEST: Millis = 3_600_000;

export interface StoredTime {
  /** Negative for a time in the past. */
  readonly ahead: Millis;
  readonly isWholeSeconds: boolean;
}

/** `now`: in Unix milliseconds. */
export const storedTimes = (value: string | undefined, now: number): StoredTime[] =>
  [...(value ?? '').matchAll(UNIX_TIME)]
    .map(([, seconds, fraction, digits]) => ({
      ahead: 1_000 * Number(`${seconds}.${fraction ?? digits ?? 0}`) - now,
      isWholeSeconds: (fraction ?? digits) === undefined,
    }))
    .filter(({ ahead }) => Math.abs(ahead) <= FURTHEST);
