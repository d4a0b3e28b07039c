/**
 * Recognises a Redis lock that keeps its lease in the value of its key. The old recipe with SETNX
 * and GETSET does that: the value is the time at which the lock ends, and a waiter that reads a
 * time in the past takes the key over.
 */

import { decodeLock, fieldsOf, isLease } from '../../../history/stored-lock.ts';
import type { LockTraits } from '../../../model/custom-lock.ts';
import type { HistoryEvent } from '../../../model/event.ts';
import { encodeLease, fixedAt } from '../../../model/lease.ts';
import type { Millis } from '../../../model/time.ts';
import { roundedLease } from './observed-keys.ts';

/**
 * A contender that sends only `SETNX` or `SET NX` never reads the value, so it cannot take the key
 * over.
 */
const BLIND_ATTEMPT = /^SET ?NX$/i;

/**
 * @param now the time in Unix milliseconds
 * @returns undefined if the value has no time in the near future, or if the key expires at about
 *   that time anyway
 */
export const leaseInValue = (
  value: string | undefined,
  now: number,
  timeToLive: Millis = Number.POSITIVE_INFINITY,
): Pick<LockTraits, 'ownTtl' | 'leaseInValue'> | undefined => {
  // `end` is a time that was found in the value, and `end.ahead` is how far it lies in the future.
  const { end } = decodeLock(fieldsOf(value ?? ''), now);
  if (!end || !isLease(end, timeToLive)) return undefined;
  // If the value is in whole seconds, the lease varies by up to a second. Only its shortest length
  // is certain.
  const lease = end.isWholeSeconds
    ? fixedAt(Math.floor(end.ahead / 1_000) * 1_000)
    : roundedLease(end.ahead);
  return { leaseInValue: true, ...encodeLease(lease) };
};

/**
 * Whether this instance may have read the value while it waited. If not, a time in the value is
 * only information, and no lease.
 */
export const mayReadValue = (events: readonly HistoryEvent[], instance: string): boolean => {
  const enteredAt =
    events.find(({ type, writer }) => type === 'enter' && writer === instance)?.at ??
    Number.POSITIVE_INFINITY;
  return events.some(
    (event) =>
      event.type === 'request' &&
      event.by === instance &&
      event.topic === 'lock' &&
      event.at < enteredAt &&
      !BLIND_ATTEMPT.test(event.shape),
  );
};
