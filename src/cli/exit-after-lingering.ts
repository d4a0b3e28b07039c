/** Ends the process where something keeps it alive after its command. */
import type { Millis } from '../model/time.ts';

/** Everything of ours is closed when a command ends. */
const LINGER: Millis = 5_000;

/**
 * A connection to an engine that has died may keep the process alive, and so may a module of the
 * user's, such as a report that leaves a timer. Output that has not been read yet is waited for.
 */
export const exitAfterLingering = (): void => {
  setTimeout(() => {
    if (process.stdout.writableLength + process.stderr.writableLength > 0) exitAfterLingering();
    else process.exit();
  }, LINGER).unref();
};
