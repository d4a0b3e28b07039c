/**
 * Reads chosen lines of the logs a second time, so that a report can quote them. While the logs are
 * judged, only line numbers are kept, to save memory.
 */

import type { Quote } from '../../model/verdict.ts';
import { lineIn } from '../formats/line-reader.ts';
import { LogLines } from '../formats/log-lines.ts';
import type { LogLine } from '../time/chronology.ts';
import type { LogFile } from './log-files.ts';

const LONGEST_QUOTE_BYTES = 400;
/** The quote of a JSON object is cut after this many lines. */
const MOST_LINES = 25;

/** Reads these lines, and resolves to a function that returns the quote of any of them. */
export const quoteLines = async (
  files: readonly LogFile[],
  lines: Iterable<LogLine>,
): Promise<(line: LogLine) => Quote> => {
  const texts = new Map<string, string>();
  // For each log, the numbers of its wanted lines. A line's `log` is an index into `files`.
  const wanted = files.map(() => new Set<number>());
  for (const { log, line } of lines) wanted[log]?.add(line);
  for (const [log, file] of files.entries()) {
    const numbers = wanted[log] ?? new Set();
    if (numbers.size > 0) {
      for (const [line, text] of await textsOf(file, numbers)) texts.set(`${log}:${line}`, text);
    }
  }
  return ({ log, line }) => ({
    file: files[log]?.name ?? '',
    line,
    text: texts.get(`${log}:${line}`) ?? '',
  });
};

/**
 * The texts of the lines with these numbers. A line that only opens a JSON object is quoted
 * together with the rest of that object.
 */
const textsOf = async (
  file: LogFile,
  numbers: ReadonlySet<number>,
): Promise<Map<number, string>> => {
  const texts = new Map<number, string>();
  const lastWanted = Math.max(...numbers);
  let lineNumber = 0;
  // The first line of the JSON object that is being collected, if any.
  let openObjectLine = undefined as number | undefined;
  let linesInObject = 0;
  const splitter = new LogLines(file.name, (bytes, from, to) => {
    lineNumber += 1;
    if (openObjectLine !== undefined) {
      const text = lineIn(bytes, from, Math.min(to, from + LONGEST_QUOTE_BYTES)).trim();
      texts.set(openObjectLine, `${texts.get(openObjectLine)} ${text}`);
      linesInObject += 1;
      if (hasBalancedBraces(texts.get(openObjectLine) ?? '')) openObjectLine = undefined;
      else if (linesInObject > MOST_LINES) openObjectLine = undefined;
    } else if (numbers.has(lineNumber)) {
      const text = lineIn(bytes, from, Math.min(to, from + LONGEST_QUOTE_BYTES)).trimEnd();
      texts.set(lineNumber, text);
      if (text.trim() === '{') {
        openObjectLine = lineNumber;
        linesInObject = 0;
      }
    }
  });
  for await (const chunk of file.open()) {
    splitter.push(chunk);
    if (lineNumber >= lastWanted && openObjectLine === undefined) break;
  }
  splitter.end();
  return texts;
};

const hasBalancedBraces = (text: string): boolean =>
  (text.match(/\{/g)?.length ?? 0) === (text.match(/}/g)?.length ?? 0);
