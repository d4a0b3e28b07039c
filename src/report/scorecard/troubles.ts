/**
 * A *trouble* is one thing that has gone wrong in one failover. The headline, the cells of the
 * table and the numbered problems all take their words from here.
 */

import { duration } from '../../model/phrases.ts';
import type { RecoveryResult } from '../../model/recovery.ts';
import { type Miscount, miscountOf, onlyMeasureOff } from '../../model/work-count.ts';
import type { Colour } from '../outcome/verdict-in-words.ts';
import type { Answer } from './answer.ts';
import { isBackAtWork, recoveryOf } from './failovers-in-words.ts';
import type { ScoredRun } from './scored-run.ts';
import { UNCONFIRMED } from './stored-work.ts';

interface TroubleDefinition {
  /** It follows the mark in a cell. */
  readonly word: string;
  /**
   * A sentence that ends before words such as "in 3 of 12 failovers".
   * @param subject such as `Your service`
   * @param alike the failovers that have this trouble
   */
  readonly news: (subject: string, alike: readonly RecoveryResult[]) => string;
  readonly shows: (recovery: RecoveryResult, row: Answer) => unknown;
  /** Whether it fails the test. Absent if it never does. */
  readonly isBug?: (recovery: RecoveryResult) => boolean;
  /** The row below the failovers that it also belongs to. */
  readonly topic?: 'work' | 'lock';
}

const isProved = ({ falseInvariant }: RecoveryResult): boolean =>
  falseInvariant !== undefined && !falseInvariant.isUnconfirmed;

const isProvedByCount = (recovery: RecoveryResult): boolean =>
  isProved(recovery) && recovery.falseInvariant?.source !== undefined;

/** The headline and the title of the problem must call a wrong count by the same words. */
export const MISCOUNT_TITLES: Readonly<Record<Miscount, string>> = {
  lost: 'Confirmed work is lost',
  repeated: 'Work is repeated',
  'not-done': 'Confirmed work stays unfinished',
  'sum-differs': 'A sum differs from the confirmed requests',
};

const ofCount = (miscount: Miscount) =>
  ({
    news: (_: string, alike: readonly RecoveryResult[]) => {
      const [only, ...others] = new Set(alike.map(({ work }) => onlyMeasureOff(work)));
      const title = MISCOUNT_TITLES[miscount];
      return only && others.length === 0 ? `${title} (${only})` : title;
    },
    shows: ({ work }: RecoveryResult) => miscountOf(work) === miscount,
    isBug: isProvedByCount,
    topic: 'work',
  }) as const;

/** The test has waited only for so long. Earlier releases did not store that time. */
const stuckInWords = (alike: readonly RecoveryResult[]): string => {
  const waits = alike.flatMap(({ waitedMillis }) => waitedMillis ?? []);
  return waits.length > 0 ? `is still stuck after ${duration(Math.min(...waits))}` : 'stays stuck';
};

/** The worst comes first. */
const DEFINITIONS = {
  invariant: {
    word: 'wrong data',
    news: () => 'An invariant is false',
    shows: ({ falseInvariant }) => falseInvariant && !falseInvariant.source,
    isBug: isProved,
    topic: 'work',
  },
  lost: { word: 'work lost', ...ofCount('lost') },
  repeated: { word: 'repeated', ...ofCount('repeated') },
  overlap: {
    word: 'overlap',
    news: () => 'Work can run twice at once',
    shows: ({ overlap }) => overlap,
    isBug: ({ overlap }) => overlap?.class === 'bug',
    topic: 'lock',
  },
  stuck: {
    word: 'stuck',
    news: (subject, alike) => `${subject} ${stuckInWords(alike)}`,
    shows: (recovery) =>
      recovery.outcome === 'stuck' ||
      (recovery.outcome === 'unprepared' && !recovery.leftLocks && !isBackAtWork(recovery)),
    isBug: ({ outcome }) => outcome === 'stuck',
  },
  blocked: {
    word: 'blocked',
    news: () => 'A lock is left behind, and keeps requests out,',
    shows: ({ outcome, leftLocks }) => outcome === 'unprepared' && leftLocks,
    topic: 'lock',
  },
  late: {
    word: 'too slow',
    news: (subject) => `${subject} misses the limit`,
    shows: ({ outcome }) => outcome === 'late',
    isBug: () => true,
  },
  quits: {
    word: 'quits',
    news: () => 'A holder quits too early, and the work stops for long,',
    shows: (recovery) =>
      recovery.outcome === 'unprepared' && !recovery.leftLocks && isBackAtWork(recovery),
    topic: 'lock',
  },
  'not-done': {
    word: 'unfinished',
    ...ofCount('not-done'),
  },
  open: {
    word: 'no answer',
    news: (subject) => `${subject} was not seen to recover`,
    shows: ({ outcome }) => outcome === 'open',
  },
  'seen-once': {
    word: 'seen once',
    news: () => 'A problem was seen once, and not again on fresh processes,',
    shows: ({ falseInvariant }, { label }) => label === UNCONFIRMED && !falseInvariant,
  },
  'so-far': {
    word: 'works so far',
    news: (subject) => `${subject} was not seen to recover fully`,
    shows: ({ usesFormerPrimary, isProvisional }) => usesFormerPrimary ?? isProvisional,
  },
  'sum-differs': {
    word: 'sum differs',
    ...ofCount('sum-differs'),
  },
  slow: {
    word: 'slow',
    news: (subject) => `${subject} is slow to recover`,
    shows: ({ isSlow }) => isSlow,
  },
} as const satisfies Record<string, TroubleDefinition>;

export type TroubleKind = keyof typeof DEFINITIONS;
export const TROUBLES: Readonly<Record<TroubleKind, TroubleDefinition>> = DEFINITIONS;
const TROUBLE_KINDS = Object.keys(DEFINITIONS) as readonly TroubleKind[];

export interface Trouble {
  readonly kind: TroubleKind;
  /** Red if it fails the test, and grey if the test could not tell. */
  readonly colour: Exclude<Colour, 'green'> | 'grey';
  readonly row: Answer;
  readonly run: ScoredRun;
  readonly recovery: RecoveryResult;
}

const colourOf = (kind: TroubleKind, run: ScoredRun, recovery: RecoveryResult) => {
  if (kind === 'open') return 'grey';
  return TROUBLES[kind].isBug?.(recovery) && !run.isIgnored ? 'red' : 'yellow';
};

/** Those that fail the test come first, and otherwise the worse kind. */
export const troublesIn = (rows: readonly Answer[]): Trouble[] =>
  TROUBLE_KINDS.flatMap((kind) =>
    rows.flatMap((row): Trouble | [] => {
      const [run] = row.runs;
      const recovery = recoveryOf(row);
      if (!run || !recovery || !TROUBLES[kind].shows(recovery, row)) return [];
      return { kind, colour: colourOf(kind, run, recovery), row, run, recovery };
    }),
  ).sort((one, other) => Number(other.colour === 'red') - Number(one.colour === 'red'));
