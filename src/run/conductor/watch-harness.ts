/**
 * Checks every second that the harness still works. Once it has failed, the run says nothing about
 * the lock.
 */

import type { Millis } from '../../model/time.ts';

const LOOK_EVERY: Millis = 1_000;

/** Calls `onFailure` once, with the error of `check`. Ends when disposed of. */
export const watchHarness = (
  check: () => Promise<void>,
  onFailure: (cause: unknown) => void,
): Disposable => {
  let isDisposed = false;
  let timer: NodeJS.Timeout;
  const lookSoon = (): void => {
    timer = setTimeout(() => void check().then(again, failed), LOOK_EVERY);
  };
  const again = (): void => {
    if (!isDisposed) lookSoon();
  };
  const failed = (cause: unknown): void => {
    if (!isDisposed) onFailure(cause);
  };
  lookSoon();
  return {
    [Symbol.dispose]: () => {
      isDisposed = true;
      clearTimeout(timer);
    },
  };
};
