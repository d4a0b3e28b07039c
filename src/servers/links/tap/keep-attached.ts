/** Attaches a watch to a server again whenever it has lost it. */
import { pause } from '../../../model/deadline.ts';
import type { Millis } from '../../../model/time.ts';

const AGAIN: Millis = 200;

/**
 * Repeats `watch` until `signal` aborts. Resolves when the first attempt has attached itself, or
 * has failed.
 */
export const keepAttached = (
  signal: AbortSignal,
  watch: (onAttached: () => void) => Promise<void>,
): Promise<void> =>
  new Promise((resolve) => {
    const repeat = async (): Promise<void> => {
      while (!signal.aborted) {
        await watch(resolve).catch(() => {}); // the history shows the gap
        resolve();
        await pause(AGAIN, signal).catch(() => {});
      }
    };
    void repeat();
  });
