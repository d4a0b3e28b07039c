/** Forces the process to exit if it is still alive a few seconds after its command has finished. */
import type { Millis } from '../model/time.ts';

/** The grace period. Our own resources are already closed when a command ends. */
const LINGER: Millis = 5_000;

/**
 * A connection to a Docker engine that has died may keep the process alive, and so may a user's
 * module, such as a report that leaves a timer. The exit is postponed while output is still waiting
 * to be read.
 */
export const exitAfterLingering = (): void => {
  setTimeout(() => {
    if (process.stdout.writableLength + process.stderr.writableLength > 0) exitAfterLingering();
    else process.exit();
  }, LINGER).unref();
};
