/** Reads lines of logs again, to quote them as they stand. */

import type { Quote } from '../../model/verdict.ts';
import { lineIn } from '../formats/line-reader.ts';
import { LogLines } from '../formats/log-lines.ts';
import type { LogLine } from '../time/chronology.ts';
import type { LogFile } from './log-files.ts';

const LONGEST = 400;
/** A quote of a JSON object that spans lines ends after this many. */
const MOST_LINES = 25;

/** The quote of each line. */
export const quoteLines = async (
  sources: readonly LogFile[],
  lines: Iterable<LogLine>,
): Promise<(line: LogLine) => Quote> => {
  const texts = new Map<string, string>();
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

const textsOf = async (
  source: LogFile,
  numbers: ReadonlySet<number>,
): Promise<Map<number, string>> => {
  const texts = new Map<number, string>();
  const last = Math.max(...numbers);
  let number = 0;
  let open = undefined as number | undefined;
  let openLines = 0;
  const splitter = new LogLines(source.name, (bytes, from, to) => {
    number += 1;
    if (open !== undefined) {
      const text = lineIn(bytes, from, Math.min(to, from + LONGEST)).trim();
      texts.set(open, `${texts.get(open)} ${text}`);
      openLines += 1;
      if (isClosed(texts.get(open) ?? '')) open = undefined;
      else if (openLines > MOST_LINES) open = undefined;
    } else if (numbers.has(number)) {
      const text = lineIn(bytes, from, Math.min(to, from + LONGEST)).trimEnd();
      texts.set(number, text);
      if (text.trim() === '{') [open, openLines] = [number, 0];
    }
  });
  for await (const chunk of source.open()) {
    splitter.push(chunk);
    if (number >= last && open === undefined) break;
  }
  splitter.end();
  return texts;
};

const isClosed = (text: string): boolean =>
  (text.match(/\{/g)?.length ?? 0) === (text.match(/}/g)?.length ?? 0);
