/**
 * Takes and releases a free lock as often as possible, to measure what the lock itself costs. It
 * passes no gate, writes no history and does no work, since each of those costs more than a grant.
 */

import type { Lock, LockSpeed, LockTimes } from '../../model/lock.ts';
import { type Clock, type Millis, millisToNanos, nanosToMillis } from '../../model/time.ts';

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

/** A refused attempt counts towards the next wait. */
const timeTurns = async (lock: Lock, length: Millis, timing: Timing): Promise<LockTimes> => {
  const { clock, signal } = timing;
  const acquire = acquirerOf(lock, timing);
  const waits: Millis[] = [];
  const began = clock.now();
  let askedAt = began;
  while (clock.now() - began < millisToNanos(length) && !signal.aborted) {
    const release = await acquire();
    if (!release) continue;
    waits.push(nanosToMillis(clock.now() - askedAt));
    await release();
    askedAt = clock.now();
  }
  return { waits, length: nanosToMillis(clock.now() - began) };
};

export const speedOf = ({ waits, length }: LockTimes): LockSpeed => {
  const sorted = waits.toSorted((one, other) => one - other);
  const quantile = (share: number): Millis => sorted[Math.ceil(share * sorted.length) - 1] ?? 0;
  return {
    medianWait: quantile(0.5),
    p99Wait: quantile(0.99),
    grantsPerSecond: (1_000 * waits.length) / length,
  };
};

/**
 * A program times itself if it can, because a line to it and back takes as long as a grant on one
 * machine. Undefined if the lock was never granted.
 */
export const timeLock = async (
  lock: Lock,
  length: Millis,
  timing: Timing,
): Promise<LockSpeed | undefined> => {
  const ownTimes = await lock.timeItself?.(length, timing.signal);
  const times = ownTimes ?? (await timeTurns(lock, length, timing));
  if (times.waits.length === 0) return undefined;
  const includesMessages = lock.timeItself && !ownTimes;
  return { ...speedOf(times), ...(includesMessages && { includesMessages }) };
};
