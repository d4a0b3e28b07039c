/**
 * Turns a timeout into a value: an event that does not come in time makes the run inconclusive, but
 * does not end it.
 */
import { TooLateError } from '../model/errors.ts';

/**
 * @returns `late` if `work` fails by a TooLateError; an abort and all other errors are thrown on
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
