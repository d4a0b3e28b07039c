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
import type { Answer } from '../scorecard/answer.ts';
import type { ScorecardEntry } from '../scorecard/entries.ts';
import { isOpen, isProofOf, type TestFinding } from '../scorecard/findings.ts';
import type { Scorecard } from '../scorecard/scorecard.ts';
import type { ScoredRun } from '../scorecard/scored-run.ts';

export interface BugNumbers {
  /** Drops the entries of ignored bugs, and appends each bug's number to its title. */
  readonly numbered: (entries: readonly ScorecardEntry[]) => ScorecardEntry[];
  /** What follows the text of a row. Empty if it needs no reference. */
  readonly referenceIn: (row: Answer) => string;
  /** A sentence below the table, if one bug accounts for several rows. */
  readonly note: readonly string[];
}

const isFindingOfData = (bug: TestFinding | ScorecardEntry): bug is TestFinding => 'id' in bug;

const referenceTo = (numbers: readonly number[]): string =>
  numbers.length === 0
    ? ''
    : ` (${numbers.length === 1 ? 'bug' : 'bugs'} ${list(numbers.map(String))})`;

/** @param ignored the bugs of `--ignore`, which the answer does not list */
export const bugNumbersOf = (
  { remainingGroups, table, test }: Scorecard,
  ignored: readonly string[],
): BugNumbers => {
  const isListed = ({ mistake }: ScorecardEntry): boolean =>
    mistake?.kind !== 'bug' || !ignored.includes(mistake.name);
  const findings = (test?.findings ?? []).filter(isOpen);
  const bugs = remainingGroups
    .filter(({ name, needsAction }) => name === 'bugs' && needsAction)
    .flatMap(({ entries }) => entries.filter(isListed));
  // The answer lists the findings about the data first, so the numbers of the other bugs continue
  // after theirs.
  const numberedBugs = [...findings, ...bugs];
  const referenceAmong = (isMeant: (bug: (typeof numberedBugs)[number]) => boolean): string =>
    referenceTo(
      numberedBugs.flatMap((bug, index) =>
        numberedBugs.length > 1 && isMeant(bug) ? index + 1 : [],
      ),
    );
  const isShownBy = (bug: (typeof numberedBugs)[number], run: ScoredRun): boolean =>
    isFindingOfData(bug) ? isProofOf(bug, run.result) : bug.mistake?.shownBy.includes(run) === true;
  const redRows = table.filter(({ outcome, colour }) => outcome === 'bug' && colour === 'red');
  const hasOneBugInManyRows =
    bugs.length + findings.filter(({ level }) => level === 'bug').length === 1 &&
    redRows.length > 1;
  return {
    numbered: (entries) =>
      entries.filter(isListed).map((entry) => {
        const { mistake } = entry;
        const reference = referenceAmong((bug) => bug === entry);
        return mistake
          ? { ...entry, mistake: { ...mistake, title: mistake.title + reference } }
          : entry;
      }),
    referenceIn: (row) =>
      hasOneBugInManyRows && redRows.includes(row)
        ? ' (the bug above)'
        : referenceAmong((bug) => row.bugRuns?.some((run) => isShownBy(bug, run)) === true),
    note: hasOneBugInManyRows
      ? [
          'Fixing that bug may not make all of these situations safe, since it can hide a second cause.',
        ]
      : [],
  };
};
