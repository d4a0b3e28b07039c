/** What the process of a contender or a supervisor needs to serve another run. */
import { closeSync, openSync } from 'node:fs';
import { pause } from '../../model/deadline.ts';
import type { Millis } from '../../model/time.ts';

/** The channel to the conductor, and files. */
const HARMLESS: readonly string[] = ['PipeWrap', 'FSReqCallback'];
const CLOSING_LIMIT: Millis = 200;
const CLOSING_INTERVAL: Millis = 10;

/** Whether the run has left nothing behind: no timer, no connection, and no child process. */
export const isClean = async (): Promise<boolean> => {
  const isIdle = (): boolean =>
    process.getActiveResourcesInfo().every((resource) => HARMLESS.includes(resource));
  for (let waited = 0; !isIdle(); waited += CLOSING_INTERVAL) {
    if (waited >= CLOSING_LIMIT) return false;
    await pause(CLOSING_INTERVAL);
  }
  return true;
};

/**
 * Output goes to another file from now on. The system gives a new file the lowest number that is
 * free.
 */
export const writeOutputTo = (file: string): void => {
  for (const output of [1, 2]) {
    closeSync(output);
    openSync(file, 'a');
  }
};
