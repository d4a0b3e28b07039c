/**
 * Reads the entries of one log as records, with what the user's options, known sources and plain
 * wording say of each.
 */
import { type LogFile, writerOf } from '../files/log-files.ts';
import type { LineReader } from '../formats/line-reader.ts';
import { ADDED, type LogRecord } from '../formats/log-record.ts';
import { RecordMaker } from '../formats/record-maker.ts';
import { type LogLayout, recordReader } from '../formats/record-reader.ts';
import {
  hasEvents,
  type LogSource,
  mayBeOf,
  namesLocks,
  sourceStatements,
} from '../sources/log-source.ts';
import type { LogTimes } from '../time/log-times.ts';
import { plainStatementIn } from '../wording/plain-wording.ts';
import type { FindStatement } from '../wording/statement.ts';
import { MAY_BE_PLAIN } from '../wording/vocabulary.ts';
import { AskedLines, type AskedRoles, namesMessages } from './asked-roles.ts';

/** What gives lines their meaning. Plain data. */
export interface Wording {
  readonly asked: AskedRoles;
  readonly sources: readonly LogSource[];
  /** Beside known sources, plain wording counts only for these locks. Absent: it counts for all. */
  readonly plainLocks?: readonly string[];
}

export interface EntryOptions {
  readonly layout: LogLayout;
  readonly times: LogTimes;
  readonly wording: Wording;
  /** A quick look for plain wording: most lines of most logs are about something else. */
  readonly mayBePlain?: Pick<RegExp, 'test'>;
}

/** `isAsked`: one of the user's patterns for messages fits. */
export type SeeEntry = (record: LogRecord, line: number, isAsked: boolean) => void;

/** Whether lines are matched against text that the user wrote. */
export const hasPatterns = ({ asked, sources }: Wording): boolean =>
  Object.keys(asked).length > 0 || sources.some(({ origin }) => origin === undefined);

const statementsOf = ({ sources, plainLocks }: Wording, asked: AskedLines): FindStatement => {
  const ofSources = sourceStatements(sources);
  // Vault's lock is not Consul's, though neither has a name.
  const unnamed =
    plainLocks && sources.filter(hasEvents).length > 1
      ? sources.flatMap((source) => (namesLocks(source) ? [] : source.name))
      : [];
  return (message) => {
    const known = ofSources(message);
    if (known) {
      return known.key === undefined && unnamed.includes(known.source ?? '')
        ? { ...known, key: known.source ?? '' }
        : known;
    }
    const plain = plainStatementIn(message);
    // A program adds its own words for the end of its leadership.
    if (plainLocks && plain?.isLeading && plain.change === 'exit') {
      return { ...plain, isIfHeld: true };
    }
    const counts = plain && (!plainLocks || plainLocks.includes(plain.key ?? '\n'));
    if (counts && !plain.isVague) return plain;
    const span = asked.spanIn(message);
    return counts && (!span || (span.from < plain.to && plain.from < span.to)) ? plain : span;
  };
};

export const entryReader = (
  { name }: LogFile,
  options: EntryOptions,
  see: SeeEntry,
): LineReader => {
  const { layout, times, wording, mayBePlain = MAY_BE_PLAIN } = options;
  const asked = new AskedLines(wording.asked);
  const mayBeKnown = mayBeOf(wording.sources);
  const writer = writerOf(name);
  const readsAll = namesMessages(wording.asked);
  return recordReader(
    layout,
    new RecordMaker(times, statementsOf(wording, asked)),
    (record, line, text) => {
      record[ADDED.file] = writer;
      see(
        record,
        line,
        asked.apply(record, text, () => `${name}:${line}`),
      );
    },
    (text) => readsAll || mayBePlain.test(text) || mayBeKnown.test(text),
  );
};
