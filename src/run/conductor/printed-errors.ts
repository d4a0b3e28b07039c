/**
 * Copies the errors that the instances print into the history, so that a failure can be shown with
 * the program's own account of it.
 */

import { statSync } from 'node:fs';
import { join } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { serviceOutputOf } from '../../model/service.ts';
import { every } from '../../model/ticks.ts';
import type { Millis } from '../../model/time.ts';
import { endOfOutput } from '../../testbed/drivers/slow-start.ts';
import type { Watch } from '../../testbed/watch.ts';

/** An instance may print thousands of errors a second, and only its last in this time is kept. */
const INTERVAL: Millis = 500;
const LONGEST_TEXT = 200;
const ERROR =
  /(?:error|exception|\berr|\bpanic|\bfatal|\bfail(?:ed|ure)|\btimed out|i\/o timeout|\bEOF|connection (?:refused|reset|closed|lost))\b|\bECONN/i;
/** Programs often print only the message of a client's error, which lacks those words. */
const CLIENT_ERROR =
  /\b(?:READONLY|NOSCRIPT|CLUSTERDOWN|UNBLOCKED)\b|\bis (?:closed|offline)|(?:closed|terminated) unexpectedly|read-only transaction|unreachable|max retries|isn't writeable|\bNone of the|(?:[Ss]ocket|[Cc]onnection) timeout/;
/** The frames and the headings of a stack trace say less than its message. */
const PART_OF_TRACE =
  /^(?:\s|Emitted 'error'|During handling of|The above exception|\(Background on this)/;
const PASSWORD = /(:\/\/[^\s:/@]*:)\S+(?=@)|((?:password|secret|token)["']?\s*[=:]\s*)\S+/gi;

export const lastErrorIn = (output: string): string | undefined =>
  stripVTControlCharacters(output)
    .split('\n')
    .findLast((line) => (ERROR.test(line) || CLIENT_ERROR.test(line)) && !PART_OF_TRACE.test(line))
    ?.replaceAll(PASSWORD, '$1$2***')
    .trim()
    .slice(0, LONGEST_TEXT);

/** Databases and languages put a value in quotes, or after `=` in parentheses. Names of fields stay. */
const QUOTED = /"[^"]*(?:"|$):?|(?<!\w)'[^']*(?:'|$):?|(?<==|contains )\(.*/g;

export const withoutQuotedValues = (error: string): string =>
  error.replaceAll(QUOTED, (quoted) =>
    quoted.endsWith(':') || CLIENT_ERROR.test(quoted) ? quoted : '?',
  );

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
