/** Finds the line that the copies of an application printed most often. */
import { closeSync, existsSync, fstatSync, openSync, readSync } from 'node:fs';
import { join } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import type { Standstill } from '../../../model/event.ts';
import { grouped } from '../../../model/grouped.ts';
import { serviceOutputOf } from '../../../model/service.ts';

const TAIL_BYTES = 4 * 2 ** 20;
const LONGEST_LINE = 200;
/** A stack trace repeats its frames more often than its message. */
const FRAME = /^\s+(?:at |from |File ")|^Traceback /;
const COMPLAINT = /err|exception|fail|lock|cannot|can't/i;
/**
 * A command prints its banner and its error at each start, but was not always done when its output
 * was read.
 */
const NEARLY_AS_OFTEN = 0.9;

const tailOf = (file: string): string => {
  const descriptor = openSync(file, 'r');
  try {
    const { size } = fstatSync(descriptor);
    const bytes = Buffer.alloc(Math.min(size, TAIL_BYTES));
    return bytes.toString(
      'utf8',
      0,
      readSync(descriptor, bytes, 0, bytes.length, size - bytes.length),
    );
  } finally {
    closeSync(descriptor);
  }
};

/** The latest lines of these copies. `logs`: the folder of their output. */
export const linesPrintedBy = (copies: readonly string[], logs: string): string[] =>
  copies
    .map((copy) => join(logs, serviceOutputOf(copy)))
    .flatMap((file) =>
      existsSync(file) ? stripVTControlCharacters(tailOf(file)).split('\n') : [],
    );

/** Lines that differ only in their numbers count as one. */
export const commonestLine = (lines: readonly string[]): Standstill['printed'] => {
  const messages = lines.filter((line) => /\p{L}/u.test(line) && !FRAME.test(line));
  const counted = [...grouped(messages, (line) => line.replaceAll(/\d+/g, '')).values()]
    .map((alike) => ({
      line: (alike.at(-1) ?? '').trim().slice(0, LONGEST_LINE),
      times: alike.length,
    }))
    .toSorted((one, other) => other.times - one.times);
  const [first] = counted;
  return (
    first &&
    (counted.find(
      ({ line, times }) => times >= NEARLY_AS_OFTEN * first.times && COMPLAINT.test(line),
    ) ??
      first)
  );
};
