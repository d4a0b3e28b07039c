/** Reads a lease from the value of a key that never expires, as the old recipe with SETNX and GETSET stores it. */
import type { LockTraits } from '../../model/custom-lock.ts';
import type { HistoryEvent } from '../../model/event.ts';
import type { Millis } from '../../model/time.ts';
import { roundedLease } from './observed-keys.ts';

/** A Unix time in seconds, milliseconds, microseconds or nanoseconds. Its first ten digits are the seconds. */
const UNIX_TIME = /(?<![\dA-Za-z.])(\d{10})(?:\.(\d+)|((?:\d{3}){1,3}))?(?![\dA-Za-z])/g;

/** A nearer time is that of the grant, perhaps rounded up. */
const SHORTEST: Millis = 1_500;
const LONGEST: Millis = 3_600_000;

/** A contender that sends only these never reads the value, so it cannot take the key over. */
const BLIND_ATTEMPT = /^SET ?NX$/i;

/** `now`: in Unix milliseconds. Undefined if the value has no time in the near future. */
export const leaseInValue = (value: string | undefined, now: number): Pick<LockTraits, 'ownTtl' | 'leaseInValue'> | undefined => {
  for (const [, seconds, fraction, digits] of (value ?? '').matchAll(UNIX_TIME)) {
    const left = 1_000 * Number(`${seconds}.${fraction ?? digits ?? 0}`) - now;
    if (left < SHORTEST || left > LONGEST) continue;
    // With whole seconds each lease has another length, and only the shortest is certain.
    return { leaseInValue: true, ...((fraction ?? digits) ? roundedLease(left) : { ownTtl: Math.floor(left / 1_000) * 1_000 }) };
  }
  return undefined;
};

/** Whether this copy may have read the value while it waited. Otherwise a time in the value is only information. */
export const mayReadValue = (events: readonly HistoryEvent[], copy: string): boolean => {
  const enteredAt = events.find(({ type, writer }) => type === 'enter' && writer === copy)?.at ?? Number.POSITIVE_INFINITY;
  return events.some(
    (event) =>
      event.type === 'request' && event.by === copy && event.topic === 'lock' && event.at < enteredAt && !BLIND_ATTEMPT.test(event.shape),
  );
};
