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
  sources: readonly LogFile[],
  lines: Iterable<LogLine>,
): Promise<(line: LogLine) => Quote> => {
  const texts = new Map<string, string>();
  // For each log, the numbers of its wanted lines. A line's `log` is an index into `files`.
  const wanted = sources.map(() => new Set<number>());
  for (const { log, line } of lines) wanted[log]?.add(line);
  for (const [log, source] of sources.entries()) {
    const numbers = wanted[log] ?? new Set();
    if (numbers.size > 0) {
      for (const [line, text] of await textsOf(source, numbers)) texts.set(`${log}:${line}`, text);
    }
  }
  return ({ log, line }) => ({
    file: sources[log]?.name ?? '',
    line,
    text: texts.get(`${log}:${line}`) ?? '',
  });
};

/**
 * The texts of the lines with these numbers. A line that only opens a JSON object is quoted
 * together with the rest of that object.
 */
const textsOf = async (
  source: LogFile,
  numbers: ReadonlySet<number>,
): Promise<Map<number, string>> => {
  const texts = new Map<number, string>();
  const last = Math.max(...numbers);
  let number = 0;
  // The first line of the JSON object that is being collected, if any.
  let openObject = undefined as number | undefined;
  let linesInObject = 0;
  const splitter = new LogLines(source.name, (bytes, from, to) => {
    number += 1;
    if (openObject !== undefined) {
      const text = lineIn(bytes, from, Math.min(to, from + LONGEST_QUOTE_BYTES)).trim();
      texts.set(openObject, `${texts.get(openObject)} ${text}`);
      linesInObject += 1;
      if (hasBalancedBraces(texts.get(openObject) ?? '')) openObject = undefined;
      else if (linesInObject > MOST_LINES) openObject = undefined;
    } else if (numbers.has(number)) {
      const text = lineIn(bytes, from, Math.min(to, from + LONGEST_QUOTE_BYTES)).trimEnd();
      texts.set(number, text);
      if (text.trim() === '{') {
        openObject = number;
        linesInObject = 0;
      }
    }
  });
  for await (const chunk of source.open()) {
    splitter.push(chunk);
    if (number >= last && openObject === undefined) break;
  }
  splitter.end();
  return texts;
};

const hasBalancedBraces = (text: string): boolean =>
  (text.match(/\{/g)?.length ?? 0) === (text.match(/}/g)?.length ?? 0);
