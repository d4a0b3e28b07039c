/**
 * Copies the errors that the instances print into the history, so that a failure can be shown with
 * the program's own account of it.
 */

import { statSync } from 'node:fs';
import { join } from 'node:path';
import { serviceOutputOf } from '../../model/service.ts';
import { every } from '../../model/ticks.ts';
import type { Millis } from '../../model/time.ts';
import { endOfOutput } from '../../testbed/drivers/slow-start.ts';
import type { Watch } from '../../testbed/watch.ts';
import { lastErrorIn } from './last-error.ts';

/** An instance may print thousands of errors a second, and only its last in this time is kept. */
const INTERVAL: Millis = 500;

const sizeOf = (file: string): number | undefined =>
  statSync(file, { throwIfNoEntry: false })?.size;

/**
 * It also looks as soon as a process has ended, before its successor can print another error.
 * @param logs the folder with the output of the instances
 */
export const watchPrintedErrors = (
  instances: readonly string[],
  logs: string,
  watch: Pick<Watch, 'onEvent'>,
  onError: (instance: string, text: string) => void,
): Disposable => {
  const readBytes = new Map<string, number>();
  const look = (): void => {
    for (const instance of instances) {
      // A service prints to a file of its own, and its `.log` has only what the test says about it.
      // Any other program prints to its `.log`.
      const serviceOutput = join(logs, serviceOutputOf(instance));
      const file =
        sizeOf(serviceOutput) === undefined ? join(logs, `${instance}.log`) : serviceOutput;
      const since = readBytes.get(file) ?? 0;
      const size = sizeOf(file) ?? 0;
      readBytes.set(file, size);
      const error = size > since ? lastErrorIn(endOfOutput(file, since)) : undefined;
      if (error !== undefined) onError(instance, error);
    }
  };
  const timer = every(INTERVAL, look);
  const stopListening = watch.onEvent(({ type }) => {
    if (type === 'rerun' || type === 'death') look();
  });
  return {
    [Symbol.dispose]() {
      timer[Symbol.dispose]();
      stopListening();
      look();
    },
  };
};
