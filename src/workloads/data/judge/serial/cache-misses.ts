/**
 * Excuses two requests that have both missed a cache. Each then fetches the value, and may log that,
 * while one after the other only the first does. No cache promises anything else.
 */

import { without } from '../../../../model/without.ts';
import { textOfChange } from '../../learn/facts/row-changes.ts';
import type { Mismatch, Result } from './comparison.ts';
import { isAnsweredAsDuplicate, shapeOf, writesOf } from './comparison.ts';

/**
 * An idempotency key can be read and then set like a cache. But a request that finds it stops
 * there, or is answered as a duplicate, while one that finds a cached value goes on with its work.
 */
const goesOnAfterHit = (sample: Result, samples: readonly Result[]): boolean => {
  const [first, second] = sample.calls.map(({ writes }) => writes);
  const lastOnMiss = first?.findLastIndex(({ isOnCacheMiss }) => isOnCacheMiss) ?? -1;
  const earlier = first?.slice(0, lastOnMiss + 1).map(shapeOf) ?? [];
  const work = first?.slice(lastOnMiss + 1).filter(({ shape }) => !earlier.includes(shape)) ?? [];
  const alone = samples.filter(({ calls }) => calls.length === 1);
  return (
    work.length > 0 &&
    without(work, second ?? [], shapeOf).length === 0 &&
    !isAnsweredAsDuplicate(sample, alone)
  );
};

export const hasOnlyMissedCache = (
  { trial, nearest, tables, hasOtherReplies }: Mismatch,
  samples: readonly Result[],
): boolean => {
  const writes = writesOf(trial);
  const isWrittenOnMiss = (name: string): boolean => {
    const toTable = writes.filter(({ table }) => name.split('.').includes(table ?? ''));
    return toTable.length > 0 && toTable.every(({ isOnCacheMiss }) => isOnCacheMiss);
  };
  return (
    !hasOtherReplies &&
    tables.length > 0 &&
    tables.every(isWrittenOnMiss) &&
    without(nearest.changes, trial.changes, textOfChange).length === 0 &&
    without(trial.changes, nearest.changes, textOfChange).every(({ kind }) => kind === 'new') &&
    goesOnAfterHit(nearest, samples)
  );
};
