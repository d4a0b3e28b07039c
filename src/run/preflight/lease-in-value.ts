/** Reads a lease from the value of a key that never expires, as the old recipe with SETNX and GETSET stores it. */
import { type LockTraits, PREFLIGHT_TTL } from '../../model/custom-lock.ts';
import type { Millis } from '../../model/time.ts';

/** A Unix time in seconds, milliseconds, microseconds or nanoseconds. Its first ten digits are the seconds. */
const UNIX_TIME = /(?<![\dA-Za-z.])(\d{10})(?:\.(\d+)|((?:\d{3}){1,3}))?(?![\dA-Za-z])/g;

/** Such a time may be rounded to a second, and the preflight reads it a moment after the grant. */
const TOLERANCE: Millis = 1_500;
const LONGEST: Millis = 3_600_000;

/** `now`: in Unix milliseconds. Undefined if the value has no time in the near future. */
export const leaseInValue = (value: string | undefined, now: number): Pick<LockTraits, 'ownTtl' | 'leaseInValue'> | undefined => {
  const left = [...(value ?? '').matchAll(UNIX_TIME)]
    .map(([, seconds, fraction, digits]) => 1_000 * Number(`${seconds}.${fraction ?? digits ?? 0}`) - now)
    .find((time) => time > TOLERANCE && time < LONGEST);
  if (left === undefined) return undefined;
  return { leaseInValue: true, ...(Math.abs(left - PREFLIGHT_TTL) > TOLERANCE && { ownTtl: Math.round(left / 1_000) * 1_000 }) };
};
