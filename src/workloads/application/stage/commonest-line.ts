/**
 * Finds the line that an application's instances printed most often. When the application has
 * stopped working, the report quotes that line, since it is usually the error that explains why.
 */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { tailOf } from '../../../model/file-part.ts';
import { grouped } from '../../../model/grouped.ts';
import { serviceOutputOf } from '../../../model/service.ts';
import type { Standstill } from '../../../model/stored/conductor-lines.ts';

const MOST_BYTES_READ = 4 * 2 ** 20;
const LONGEST_LINE = 200;
/** The frames of a stack trace are ignored, since they repeat more often than its message. */
const STACK_FRAME = /^\s+(?:at |from |File ")|^Traceback /;
const LOOKS_LIKE_ERROR = /err|exception|fail|lock|cannot|can't/i;
/**
 * A line that looks like an error is preferred if it has this share of the highest count. A command
 * prints its banner and its error at each start, but may not have reached the error the last time.
 */
const NEARLY_AS_OFTEN = 0.9;

/**
 * The latest lines of these instances, without colours.
 * @param logs the folder with their output
 */
export const linesPrintedBy = (instances: readonly string[], logs: string): string[] =>
  instances
    .map((instance) => join(logs, serviceOutputOf(instance)))
    .flatMap((file) =>
      existsSync(file) ? stripVTControlCharacters(tailOf(file, MOST_BYTES_READ)).split('\n') : [],
    );

/** Lines that differ only in their numbers count as one. */
export const commonestLine = (lines: readonly string[]): Standstill['printed'] => {
  const messages = lines.filter((line) => /\p{L}/u.test(line) && !STACK_FRAME.test(line));
  const counted = [...grouped(messages, (line) => line.replaceAll(/\d+/g, '')).values()]
    .map((alike) => ({
      line: (alike.at(-1) ?? '').trim().slice(0, LONGEST_LINE),
      times: alike.length,
    }))
    .toSorted((a, b) => b.times - a.times);
  const [commonest] = counted;
  if (!commonest) return undefined;
  const commonError = counted.find(
    ({ line, times }) => times >= NEARLY_AS_OFTEN * commonest.times && LOOKS_LIKE_ERROR.test(line),
  );
  return commonError ?? commonest;
};
