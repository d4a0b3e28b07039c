/**
 * Ties the rows of the answer of `test` to the bugs that stand above them. If there are several
 * bugs, each gets a number, and a row names the bugs that show in its situation:
 *
 *     ✗ It deletes another holder's key (bug 2)
 *     ✗ the holder is paused  bug: work can run twice at once (bugs 1 and 2)
 *
 * If a single bug shows in several rows, each of them refers to "the bug above".
 */

import { list } from '../../model/phrases.ts';
import type { Problem } from '../problems/problem.ts';
import type { Answer } from '../scorecard/answer.ts';
import type { ScorecardEntry } from '../scorecard/entries.ts';
import { isProofOf } from '../scorecard/findings.ts';
import type { Scorecard } from '../scorecard/scorecard.ts';
import type { ScoredRun } from '../scorecard/scored-run.ts';

export interface BugNumbers {
  /** Appends each bug's number to its title. */
  readonly numbered: (entries: readonly ScorecardEntry[]) => ScorecardEntry[];
  /** What follows the text of a row. Empty if it needs no reference. */
  readonly referenceIn: (row: Answer) => string;
  /** A sentence below the table, if one bug accounts for several rows. */
  readonly note: readonly string[];
}

const mistakeOf = ({ details }: Problem) =>
  details.kind === 'entry' ? details.entry.mistake : undefined;

const isShownBy = (problem: Problem, run: ScoredRun): boolean =>
  problem.details.kind === 'finding'
    ? isProofOf(problem.details.finding, run.result)
    : mistakeOf(problem)?.shownBy.includes(run) === true;

const referenceTo = (numbers: readonly number[]): string =>
  numbers.length === 0
    ? ''
    : ` (${numbers.length === 1 ? 'bug' : 'bugs'} ${list(numbers.map(String))})`;

export const bugNumbersOf = (
  { table, recovery }: Scorecard,
  all: readonly Problem[],
): BugNumbers => {
  // The problems of the failovers stand below their own table.
  const problems = all.filter(({ details }) => details.kind !== 'explanation');
  const referenceAmong = (isMeant: (problem: Problem) => boolean): string =>
    referenceTo(all.length > 1 ? problems.filter(isMeant).map(({ number }) => number) : []);
  const redRows = table
    .filter((row) => !recovery?.rows.includes(row))
    .filter(({ outcome, colour }) => outcome === 'bug' && colour === 'red');
  const hasOneBugInManyRows =
    problems.filter(({ level }) => level === 'failure').length === 1 && redRows.length > 1;
  return {
    numbered: (entries) =>
      entries.map((entry) => {
        const { mistake } = entry;
        if (!mistake) return entry;
        const reference = referenceAmong((problem) => mistakeOf(problem)?.title === mistake.title);
        return { ...entry, mistake: { ...mistake, title: mistake.title + reference } };
      }),
    referenceIn: (row) =>
      hasOneBugInManyRows && redRows.includes(row)
        ? ' (the bug above)'
        : referenceAmong((problem) => row.bugRuns?.some((run) => isShownBy(problem, run)) === true),
    note: hasOneBugInManyRows
      ? [
          'Fixing that bug may not make all of these situations safe, since it can hide a second cause.',
        ]
      : [],
  };
};
