/**
 * Shows the progress of a wait for a user's command that may take minutes, such as a migration or
 * the start of a service. The last line that the command has printed tells the user whether it is
 * slow or stuck.
 */

import { stripVTControlCharacters } from 'node:util';
import { duration } from './phrases.ts';
import { clockFrom, type Millis, nanosToMillis, newOrigin } from './time.ts';

/** The most that `--setup-timeout` and `--start-timeout` accept. */
export const LONGEST_TIMEOUT: Millis = 24 * 3_600_000;

/** A shorter wait is usual, and needs no details. */
const LONG_WAIT: Millis = 10_000;
const REFRESH: Millis = 1_000;
const LINES_SHOWN = 20;
const LONGEST_LINE = 300;
const STILL_WAITING = 'still waiting for';

/**
 * The last lines of a command's output as plain text, without blank ones. A progress bar redraws
 * itself after a carriage return, so that also ends a line.
 */
export const lastLinesIn = (output: string): string[] =>
  stripVTControlCharacters(output)
    .split(/[\r\n]/)
    .map((line) => line.replaceAll('\t', '  ').replaceAll(/\p{Cc}/gu, ''))
    .map((line) => line.slice(0, LONGEST_LINE).trimEnd())
    .filter((line) => line !== '')
    .slice(-LINES_SHOWN);

/** A clause for a message, such as `its last line: Applying 0042_orders`. */
export const lastLineInWords = (output: string): string => {
  const line = lastLinesIn(output).at(-1);
  return line === undefined ? 'it printed nothing' : `its last line: ${line.trim()}`;
};

/** Whether a progress text is one with which `showWait` reports a long wait. */
export const isLongWait = (text: string): boolean => text.includes(STILL_WAITING);

/**
 * Shows a wait until it is disposed of.
 * @param what completes "waiting for", such as `c1 to start`
 * @param readOutput returns the end of what the command has printed so far
 */
export const showWait = (
  showProgress: ((text: string) => void) | undefined,
  what: () => string,
  readOutput: () => string | Promise<string>,
): Disposable => {
  const clock = clockFrom(newOrigin()); // This clock counts from now.
  const timeWaited = (): Millis => nanosToMillis(clock.now());
  let isOver = false;
  const refresh = async (): Promise<void> => {
    const waited = timeWaited();
    if (waited < LONG_WAIT) return;
    const lastLine = lastLineInWords(await readOutput());
    if (!isOver)
      showProgress?.(`${STILL_WAITING} ${what()} after ${duration(waited)}; ${lastLine}`);
  };
  showProgress?.(`waiting for ${what()}`);
  // Output that cannot be read must not end the wait.
  const timer = setInterval(() => refresh().catch(() => {}), REFRESH).unref();
  return {
    [Symbol.dispose]() {
      if (isOver) return;
      isOver = true;
      clearInterval(timer);
      // Otherwise the details would stay on the screen, as if the wait went on.
      if (timeWaited() >= LONG_WAIT) showProgress?.('continuing');
    },
  };
};
