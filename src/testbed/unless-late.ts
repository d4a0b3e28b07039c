/**
 * Turns a timeout into a value. A run often waits for an event, such as a process getting the lock.
 * If that does not come in time, the run is inconclusive, but it must go on and clean up.
 */

import { TooLateError } from '../model/errors.ts';

/**
 * @returns the result of `work`, or `late` if it fails with a TooLateError
 * @throws the reason of an aborted signal, and every other error
 */
export const unlessLate = async <T, const L>(
  work: Promise<T>,
  late: L,
  signal: AbortSignal,
): Promise<T | L> => {
  try {
    return await work;
  } catch (error) {
    signal.throwIfAborted();
    if (error instanceof TooLateError) return late;
    throw error;
  }
};
