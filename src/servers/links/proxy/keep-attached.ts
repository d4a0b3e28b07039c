/**
 * The reconnect loop of a watch. Faults kill and restart servers, so a watch must attach again
 * whenever it is cut off.
 */
import { pause } from '../../../model/deadline.ts';
import type { Millis } from '../../../model/time.ts';

const RETRY_DELAY: Millis = 200;

/**
 * Calls `watch` again and again until `signal` aborts. `watch` calls `onAttached` once it is
 * connected, and ends when it loses the server. The result resolves when the first attempt has
 * attached or failed, and the loop goes on in the background.
 */
export const keepAttached = (
  signal: AbortSignal,
  watch: (onAttached: () => void) => Promise<void>,
): Promise<void> =>
  new Promise((resolve) => {
    const repeat = async (): Promise<void> => {
      while (!signal.aborted) {
        await watch(resolve).catch(() => {}); // the watch itself records when it is off
        resolve();
        await pause(RETRY_DELAY, signal).catch(() => {});
      }
    };
    void repeat();
  });
