/**
 * A *recheck* searches the pairs of one earlier finding again, to tell whether a fix has worked.
 * This file says what it knows of the earlier test, and which requests it needs.
 */

import { isSamePair, type Occurrence, pairOf } from './occurrence.ts';
import type { BaselineEntry } from './problem.ts';
import type { RecordingFacts } from './recording.ts';

export interface EarlierOccurrence
  extends Pick<Occurrence, 'id' | 'alias' | 'level' | 'pair' | 'fault' | 'columns'> {}

export type NamesByPair = Readonly<Record<string, readonly string[]>>;

export interface Recheck extends Pick<RecordingFacts, 'working' | 'hosts'> {
  /** The id or alias that the user has named. */
  readonly id: string;
  readonly occurrences: readonly EarlierOccurrence[];
  /** The other findings of the same pairs. The fix need not have removed them. */
  readonly others: readonly EarlierOccurrence[];
  /** For each pair, the columns, tables and keys that its serial orders changed. */
  readonly changed?: NamesByPair;
  /**
   * For each request that is paired with itself, the columns, tables and keys that its second call
   * changed again, when the two calls ran one after the other.
   */
  readonly changedTwice?: NamesByPair;
}

export const RECHECK_OUTCOMES = ['fixed', 'remains', 'replaced', 'undecided'] as const;
export type RecheckOutcome = (typeof RECHECK_OUTCOMES)[number];

export const isRechecked = ({ occurrences }: Pick<Recheck, 'occurrences'>, pair: string): boolean =>
  occurrences.some((earlier) => isSamePair(earlier.pair, pair));

/** Those of these requests or routes that have a part in the finding. */
export const recheckedAmong = (recheck: Recheck, names: readonly string[]): string[] =>
  names.filter((name) => names.some((other) => isRechecked(recheck, pairOf([name, other]))));

/** A search ends at the first bug of a pair, but it goes on after these entries of a baseline. */
export const entriesForOthers = ({ others }: Recheck): BaselineEntry[] =>
  others.map(({ id, level, pair, columns }) => ({
    problem: id,
    harm: level === 'warning' ? 'lost' : 'wrong-data',
    in: [pair],
    columns,
    reason: 'known from the earlier test',
    date: '',
  }));
