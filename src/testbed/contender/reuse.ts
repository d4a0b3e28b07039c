/**
 * Lets a child process serve one run after another, which saves the start of Node.js. Between two
 * runs it must have nothing left of the old one, and must write its output to the log of the new
 * one.
 */

import { closeSync, openSync } from 'node:fs';
import { pause } from '../../model/deadline.ts';
import type { Millis } from '../../model/time.ts';

/** Node's names for the IPC channel to the conductor, and for file operations. */
const HARMLESS_RESOURCES: readonly string[] = ['PipeWrap', 'FSReqCallback'];
/** How long connections get to finish closing. */
const CLOSING_LIMIT: Millis = 200;
const CLOSING_INTERVAL: Millis = 10;

/** Whether the run has left nothing behind: no timer, no connection, and no child process. */
export const isClean = async (): Promise<boolean> => {
  const isIdle = (): boolean =>
    process.getActiveResourcesInfo().every((resource) => HARMLESS_RESOURCES.includes(resource));
  for (let waited = 0; !isIdle(); waited += CLOSING_INTERVAL) {
    if (waited >= CLOSING_LIMIT) return false;
    await pause(CLOSING_INTERVAL);
  }
  return true;
};

/**
 * Redirects standard output and standard error. Node has no dup2, but the system gives a newly
 * opened file the lowest free descriptor, which is the one just closed.
 */
export const writeOutputTo = (file: string): void => {
  for (const output of [1, 2]) {
    closeSync(output);
    openSync(file, 'a');
  }
};
