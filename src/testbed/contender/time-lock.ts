/**
 * Takes and releases a free lock as often as possible, to measure what the lock itself costs. It
 * passes no gate, writes no history and does no work, since each of those costs more than a grant.
 */

import type { Lock, LockSpeed } from '../../model/lock.ts';
import {
  type Clock,
  type Millis,
  millisToNanos,
  type Nanos,
  nanosToMillis,
} from '../../model/time.ts';

interface Timing {
  readonly key: string;
  readonly clock: Clock;
  readonly signal: AbortSignal;
}

const acquirerOf = (lock: Lock, { key, signal }: Timing) => {
  const { acquireUnobserved } = lock;
  if (acquireUnobserved) return () => acquireUnobserved(signal);
  return async () => {
    const attempt = await lock.acquire(key, signal);
    return attempt.outcome === 'granted' ? () => lock.release(key, attempt.token) : undefined;
  };
};

/** Undefined if the lock was never granted. A refused attempt counts towards the next wait. */
export const timeLock = async (
  lock: Lock,
  length: Millis,
  timing: Timing,
): Promise<LockSpeed | undefined> => {
  const { clock, signal } = timing;
  const acquire = acquirerOf(lock, timing);
  const waits: Nanos[] = [];
  const began = clock.now();
  let askedAt = began;
  while (clock.now() - began < millisToNanos(length) && !signal.aborted) {
    const release = await acquire();
    if (!release) continue;
    waits.push(clock.now() - askedAt);
    await release();
    askedAt = clock.now();
  }
  if (waits.length === 0) return undefined;
  const seconds = nanosToMillis(clock.now() - began) / 1_000;
  waits.sort((one, other) => one - other);
  const quantile = (share: number): Millis =>
    nanosToMillis(waits[Math.ceil(share * waits.length) - 1] ?? 0);
  return {
    medianWait: quantile(0.5),
    p99Wait: quantile(0.99),
    grantsPerSecond: waits.length / seconds,
  };
};
