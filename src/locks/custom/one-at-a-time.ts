/** Lets the contenders of a run warm up one at a time. No history records a warm-up, so a bug that needs contention must not show there. */

import { mkdirSync, rmSync } from 'node:fs';
import { pause } from '../../model/deadline.ts';
import type { Millis } from '../../model/time.ts';

const RETRY: Millis = 10;
/** A lock that is slow to change hands must not delay the start by that time for each contender. */
const LONGEST_WAIT: Millis = 5_000;

/** `marker`: a path that exists while a contender has its turn. */
export const oneAtATime = async <T>(marker: string, work: () => Promise<T>): Promise<T> => {
  for (let waited = 0; waited < LONGEST_WAIT; waited += RETRY) {
    // It returns the path only if it has created it.
    if (mkdirSync(marker, { recursive: true }) !== undefined) return work().finally(() => rmSync(marker, { recursive: true, force: true }));
    await pause(RETRY);
  }
  return work();
};
