/**
 * Builds the reader that turns the entries of one log into records. Each record also says what its
 * message states about a lock. Three things can give a message that meaning: the templates of
 * sources, plain wording such as `acquired lock orders`, and the user's options such as `--enter`.
 */
import { type LogFile, writerOf } from '../files/log-files.ts';
import type { LineReader } from '../formats/line-reader.ts';
import { ADDED, type LogRecord } from '../formats/log-record.ts';
import { RecordMaker } from '../formats/record-maker.ts';
import { type LogLayout, recordReader } from '../formats/record-reader.ts';
import {
  hasEvents,
  type LogSource,
  namesLocks,
  prefilterFor,
  sourceStatements,
} from '../sources/log-source.ts';
import type { LogTimes } from '../time/log-times.ts';
import { plainStatementIn } from '../wording/plain-wording.ts';
import type { FindStatement, Statement } from '../wording/statement.ts';
import { MAY_BE_PLAIN } from '../wording/vocabulary.ts';
import { AskedLines, type AskedOptions, namesMessages } from './asked-options.ts';

/**
 * Everything that gives messages their meaning. It is plain data, so that it can be sent to another
 * thread.
 */
export interface Wording {
  readonly asked: AskedOptions;
  readonly sources: readonly LogSource[];
  /**
   * Set if known sources are judged. Plain wording then counts only for these locks, which the
   * sources have named. If absent, it counts for all locks.
   */
  readonly plainLocks?: readonly string[];
}

export const judgesKnownProgram = ({ plainLocks }: Wording): boolean => plainLocks !== undefined;

export interface EntryOptions {
  readonly layout: LogLayout;
  readonly times: LogTimes;
  readonly wording: Wording;
  /**
   * A cheap test of whether a line may have plain wording. Most lines of most logs are about
   * something else.
   */
  readonly mayBePlain?: Pick<RegExp, 'test'>;
}

/** Called for each entry. `isAsked` says whether `--enter`, `--exit` or `--holds` matches it. */
export type SeeEntry = (record: LogRecord, line: number, isAsked: boolean) => void;

/**
 * Whether lines are matched against text that the user wrote: an option, or a source of their own,
 * which has no `origin`.
 */
export const hasPatterns = ({ asked, sources }: Wording): boolean =>
  Object.keys(asked).length > 0 || sources.some(({ origin }) => origin === undefined);

/** The finder tries the known sources first, and then plain wording and the user's patterns. */
const statementFinder = ({ sources, plainLocks }: Wording, asked: AskedLines): FindStatement => {
  const findKnown = sourceStatements(sources);
  // The messages of Vault and of Consul name no lock. If several sources are judged together, such
  // locks would be taken for one, so each is named after its source.
  const sourcesWithoutLockNames =
    plainLocks && sources.filter(hasEvents).length > 1
      ? sources.flatMap((source) => (namesLocks(source) ? [] : source.name))
      : [];
  return (message) => {
    const known = findKnown(message);
    if (!known) return plainOrAskedStatement(message, plainLocks, asked);
    return known.key === undefined && sourcesWithoutLockNames.includes(known.source ?? '')
      ? { ...known, key: known.source ?? '' }
      : known;
  };
};

const plainOrAskedStatement = (
  message: string,
  plainLocks: Wording['plainLocks'],
  asked: AskedLines,
): Statement | undefined => {
  const plain = plainStatementIn(message);
  // A program that uses a known library may log the end of its leadership in its own words too.
  // `isIfHeld` lets that line end a hold, without raising a doubt if the hold has ended already.
  if (plainLocks && plain?.isLeading && plain.change === 'exit') {
    return { ...plain, isIfHeld: true };
  }
  const isRelevant =
    plain && (!plainLocks || (plain.key !== undefined && plainLocks.includes(plain.key)));
  if (isRelevant && !plain.isVague) return plain;
  // A vague statement, such as `acquired orders`, gives way to a pattern that matches elsewhere.
  const userMatch = asked.spanIn(message);
  if (!isRelevant) return userMatch;
  const matchesElsewhere = userMatch && (userMatch.from >= plain.to || plain.from >= userMatch.to);
  return matchesElsewhere ? userMatch : plain;
};

/**
 * Returns a reader for the lines of this log, which calls `see` for each entry that may be about a
 * lock.
 */
export const entryReader = (
  { name }: LogFile,
  options: EntryOptions,
  see: SeeEntry,
): LineReader => {
  const { layout, times, wording, mayBePlain = MAY_BE_PLAIN } = options;
  const asked = new AskedLines(wording.asked);
  const mayBeKnown = prefilterFor(wording.sources);
  // `app.log.1.gz` counts as `app.log`, since the file may stand for the worker.
  const unrotatedName = writerOf(name);
  // The user's `--enter`, `--exit` or `--holds` may match any line, so none can be skipped.
  const readsAll = namesMessages(wording.asked);
  const isWorthParsing = (text: string): boolean =>
    readsAll || mayBePlain.test(text) || mayBeKnown.test(text);
  return recordReader(
    layout,
    new RecordMaker(times, statementFinder(wording, asked)),
    (record, line, text) => {
      record[ADDED.file] = unrotatedName;
      // This also writes what the options find into the record.
      const isAsked = asked.apply(record, text, () => `${name}:${line}`);
      see(record, line, isAsked);
    },
    isWorthParsing,
  );
};
