/**
 * Finds the log line that says that a failed run hit a limit of the machine, such as memory or open
 * files.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

const LIMITS = /too many open files|no space left on device|cannot allocate memory|out of memory/i;

/** Some errors of Node.js have only the system's code, as in `bind EMFILE`. */
export const withLimitInWords = (failure: string): string =>
  LIMITS.test(failure) ? failure : failure.replace(/\bE[MN]FILE\b/, '$& (too many open files)');

/** Returns at most one line, such as `c1.log has: FATAL ERROR: … JavaScript heap out of memory`. */
export const machineLimitsIn = (logs: string): string[] =>
  readdirSync(logs)
    .flatMap((name) => {
      const line = readFileSync(join(logs, name), 'utf8')
        .split('\n')
        .find((text) => LIMITS.test(text));
      return line === undefined ? [] : [`${name} has: ${line.trim()}`];
    })
    .slice(0, 1);
