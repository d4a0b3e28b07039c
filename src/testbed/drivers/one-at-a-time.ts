/**
 * Lets the contenders of a run warm up one at a time. No history records a warm-up, so a bug that
 * needs contention must not show there.
 */

import { mkdirSync, rmSync } from 'node:fs';
import { pause } from '../../model/deadline.ts';
import type { Millis } from '../../model/time.ts';

const RETRY: Millis = 10;
/** A lock that is slow to change hands must not delay the start by that time for each contender. */
const LONGEST_WAIT: Millis = 5_000;

/** A recursive mkdir would fail if the marker went away between its two system calls. */
const claims = (marker: string): boolean => {
  try {
    mkdirSync(marker);
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EEXIST') return false;
    throw error;
  }
};

/** `marker`: a path that exists while a contender has its turn. */
export const oneAtATime = async <T>(marker: string, work: () => Promise<T>): Promise<T> => {
  for (let waited = 0; waited < LONGEST_WAIT; waited += RETRY) {
    if (claims(marker)) {
      return work().finally(() => rmSync(marker, { recursive: true, force: true }));
    }
    await pause(RETRY);
  }
  return work();
};
