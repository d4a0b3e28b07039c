/**
 * Samples a log: it recognises the format from the first lines, and collects the first few hundred
 * entries about a lock.
 */
import { parseObject } from '../../history/parse-object.ts';
import type { LogFile } from '../files/log-files.ts';
import { lineIn } from '../formats/line-reader.ts';
import { LogLines } from '../formats/log-lines.ts';
import { ADDED, isAdded, type LogRecord } from '../formats/log-record.ts';
import { isJepsen, isOperation } from '../formats/operations.ts';
import { hasTable, type LogLayout } from '../formats/record-reader.ts';
import { MONITOR_LINE } from '../formats/redis-monitor.ts';
import { LogTimes } from '../time/log-times.ts';
import { changeInField, isVague } from '../wording/field-values.ts';
import { MAY_BE_EXPLICIT, MAY_BE_PLAIN } from '../wording/vocabulary.ts';
import { namesMessages } from './asked-options.ts';
import { entryReader, hasPatterns, type Wording } from './entries.ts';

/**
 * `monitor` is the output of Redis' MONITOR, `jepsen` a history of Jepsen, and `operations` one of
 * Porcupine. Any ordinary log is read as `records`.
 */
export type Format = 'monitor' | 'jepsen' | 'operations' | 'records';

/** The format is recognised from this many lines. */
const HEAD_LINES = 40;
const SAMPLES_PER_WORDING = 400;
/** The search for explicit entries ends after this many others. */
const MOST_VAGUE_OR_KNOWN = 20_000;

interface Recognised {
  readonly format: Format;
  readonly layout: LogLayout;
  readonly firstLine: string;
}

interface SourceSeen {
  /** One of its lines shows that a worker had the lock. */
  readonly hasHolds: boolean;
  /** One of the user's patterns fits one of its lines. */
  readonly isAsked: boolean;
}

export interface SampledLog extends Recognised {
  readonly records: readonly LogRecord[];
  readonly times: LogTimes;
  /** By name: the known sources that wrote a line. */
  readonly sources: ReadonlyMap<string, SourceSeen>;
}

const recognise = (head: readonly string[]): Recognised => {
  const lines = head.filter((line) => line.trim() !== '');
  const [firstLine = ''] = lines;
  const asLines = { layout: 'lines', firstLine } as const;
  if (lines.some((line) => MONITOR_LINE.test(line))) return { ...asLines, format: 'monitor' };
  if (lines.filter(isJepsen).length > lines.length / 2) return { ...asLines, format: 'jepsen' };
  // JSON that is not one object on each line: an array, or objects that span several lines. A line
  // that we cut short may be a whole object, although it cannot be parsed.
  const isList = /^\s*\[\s*(?:\{|$)/.test(firstLine);
  const isIndented =
    /^\s*\{\s*(?:"|$)/.test(firstLine) &&
    !lines.some((line) => line.length === LONGEST_HEAD_LINE || parseObject(line));
  if (isList || isIndented) return { ...asLines, format: 'records', layout: 'objects' };
  return { ...asLines, format: 'records', layout: hasTable(lines) ? 'table' : 'lines' };
};

const LONGEST_HEAD_LINE = 4_000;

const headOf = async (file: LogFile): Promise<string[]> => {
  const head: string[] = [];
  const lines = new LogLines(file.name, (bytes, from, to) => {
    if (head.length < HEAD_LINES) head.push(lineIn(bytes, from, to).slice(0, LONGEST_HEAD_LINE));
  });
  for await (const chunk of file.open()) {
    lines.push(chunk);
    if (head.length >= HEAD_LINES) break;
  }
  lines.end();
  return head;
};

/**
 * How an entry speaks of a lock, or undefined if it does not.
 * - `explicit`: it is clearly about a lock, or the user's options say so.
 * - `known`: it is a message of a known program.
 * - `vague`: it has a verb such as `acquired`, but may be about anything.
 */
export const wordingOf = (record: LogRecord): 'explicit' | 'known' | 'vague' | undefined => {
  const matchesUserOption = record[ADDED.asked.change] !== undefined;
  if (matchesUserOption || isOperation(record)) return 'explicit';
  if (record[ADDED.source] !== undefined) {
    return record[ADDED.change] === undefined ? undefined : 'known';
  }
  if (record[ADDED.change] !== undefined) return 'explicit';
  // The log's own fields that state a change, such as `event=lock.acquired`.
  const values = Object.entries(record).filter(
    ([name, value]) => !isAdded(name) && changeInField(value),
  );
  if (values.some(([, value]) => !isVague(value))) return 'explicit';
  return values.length > 0 || record[ADDED.vagueChange] !== undefined ? 'vague' : undefined;
};

/** @param zone The time zone of timestamps that name none. */
export const sample = async (
  file: LogFile,
  wording: Wording,
  zone: string | undefined,
): Promise<SampledLog> => {
  const head = await headOf(file);
  const recognised = recognise(head);
  const times = new LogTimes(zone);
  const records = [] as LogRecord[];
  const sources = new Map<string, SourceSeen>();
  // The fields of MONITOR are fixed, so only its first time is needed.
  if (recognised.format === 'monitor') {
    const [, time = ''] =
      MONITOR_LINE.exec(head.find((line) => MONITOR_LINE.test(line)) ?? '') ?? [];
    records.push({ [ADDED.time]: time });
  }
  if (recognised.format !== 'records') return { ...recognised, records, times, sources };
  const countByWording = { explicit: 0, known: 0, vague: 0 };
  const userNamedMessages = namesMessages(wording.asked);
  // This cheap filter picks the lines that are worth parsing. Once there are enough vague entries,
  // a stricter one skips most further ones.
  const mayBePlain = {
    test: (text: string) =>
      (countByWording.vague < SAMPLES_PER_WORDING ? MAY_BE_PLAIN : MAY_BE_EXPLICIT).test(text),
  };
  const reader = entryReader(
    file,
    { layout: recognised.layout, times, wording, mayBePlain },
    (record, _, isAsked) => {
      const source = record[ADDED.source];
      if (source !== undefined) {
        const before = sources.get(source);
        const hasHolds =
          ['enter', 'exit', 'holds'].includes(record[ADDED.change] ?? '') &&
          record[ADDED.ifHeld] === undefined;
        sources.set(source, {
          hasHolds: hasHolds || before?.hasHolds === true,
          isAsked: isAsked || before?.isAsked === true,
        });
      }
      // With `--enter`, `--exit` or `--holds`, an entry is sampled only if it has a meaning under
      // those options.
      const kind =
        userNamedMessages && record[ADDED.asked.change] === undefined
          ? undefined
          : wordingOf(record);
      if (!kind) return;
      countByWording[kind] += 1;
      if (countByWording[kind] <= SAMPLES_PER_WORDING) records.push(record);
    },
  );
  const lines = new LogLines(
    file.name,
    (bytes, from, to, end) => {
      // The loop below can stop only after a whole chunk, so the surplus lines are skipped here.
      if (countByWording.explicit < SAMPLES_PER_WORDING) reader.see(bytes, from, to, end);
    },
    hasPatterns(wording),
  );
  for await (const chunk of file.open()) {
    lines.push(chunk);
    if (
      countByWording.explicit >= SAMPLES_PER_WORDING ||
      countByWording.vague + countByWording.known >= MOST_VAGUE_OR_KNOWN
    )
      break;
  }
  lines.end();
  reader.end?.();
  // A history of Porcupine looks like any JSON, and is recognised only by its fields.
  const isHistory = records.length > 0 && records.every(isOperation);
  return { ...recognised, ...(isHistory && { format: 'operations' }), records, times, sources };
};
