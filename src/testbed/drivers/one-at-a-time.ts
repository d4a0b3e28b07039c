/**
 * A simple mutex between the processes of a run, made of a directory. Contenders warm up one at a
 * time. A warm-up is not recorded, so a bug that needs contention might otherwise strike where
 * nobody sees it.
 */

import { mkdirSync, rmSync } from 'node:fs';
import { pause } from '../../model/deadline.ts';
import type { Millis } from '../../model/time.ts';

const RETRY_INTERVAL: Millis = 10;
/**
 * After this time the work goes ahead without the mutex. Otherwise a user's lock that is slow to
 * change hands would delay the run's start once for each contender.
 */
const LONGEST_WAIT: Millis = 5_000;

/**
 * Creates the directory, unless it exists. A recursive mkdir would fail if the directory went away
 * between its two system calls.
 */
const tryToClaim = (marker: string): boolean => {
  try {
    mkdirSync(marker);
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EEXIST') return false;
    throw error;
  }
};

/** `marker` is the path of the directory, which exists while a process holds the mutex. */
export const oneAtATime = async <T>(marker: string, work: () => Promise<T>): Promise<T> => {
  for (let waited = 0; waited < LONGEST_WAIT; waited += RETRY_INTERVAL) {
    if (tryToClaim(marker)) {
      return work().finally(() => rmSync(marker, { recursive: true, force: true }));
    }
    await pause(RETRY_INTERVAL);
  }
  return work();
};
