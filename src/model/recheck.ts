/**
 * A *recheck* searches the pairs of one earlier finding again, to tell whether a fix has worked.
 * This file says what it knows of the earlier test, and which requests it needs.
 */

import { isSamePair, pairOf } from './occurrence.ts';
import type { BaselineEntry } from './problem.ts';
import type { Recheck } from './stored/recheck.ts';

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
