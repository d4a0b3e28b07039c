/** Joins the occurrences of a test into its findings, and orders them for the reader. */

import { basename } from 'node:path';
import { grouped } from '../../model/grouped.ts';
import { FINDING_LEVELS, idsOf } from '../../model/occurrence.ts';
import type { CodeFrame } from '../../model/stored/code-location.ts';
import type { Occurrence } from '../../model/stored/occurrence.ts';
import type { RunResult } from '../../model/verdict.ts';
import { linesToEdit } from './code-in-words.ts';

export interface JoinedFinding extends Omit<Occurrence, 'pair'> {
  readonly title: string;
  /** The first pair is the one in the proof. */
  readonly pairs: readonly string[];
  /** The line to edit in each place that has the mistake. The first is the one in the proof. */
  readonly places: readonly CodeFrame[];
  /** The run folders of all its occurrences. */
  readonly folders: readonly string[];
}

/**
 * Makes a comparator. The first rank in which two items differ decides: the lower number comes
 * first, and false before true. If all ranks are equal, their texts decide.
 */
const byRanks =
  <T>(ranksOf: (item: T) => readonly (number | boolean)[], textOf: (item: T) => string) =>
  (one: T, other: T): number => {
    const [ranks = [], otherRanks = []] = [one, other].map((item) => ranksOf(item).map(Number));
    const difference = ranks.map((rank, at) => rank - Number(otherRanks[at])).find(Boolean);
    return difference ?? textOf(one).localeCompare(textOf(other), 'en');
  };

/**
 * Open findings come first, then the worse level, and then the grave ones, which lose or double an
 * effect. Those that spoil only a timestamp come last in their level.
 */
const ranksOf = ({ accepted, level, breach }: Omit<Occurrence, 'pair'>) => [
  accepted !== undefined,
  FINDING_LEVELS.indexOf(level),
  breach.label?.isOnlyTimestamp === true,
  !breach.label?.isGrave,
];

/**
 * Among equally grave occurrences, one with a line of code comes first. Then comes a request that
 * races with itself, which is the easiest to follow.
 */
const clearestFirst = byRanks<Occurrence>(
  (occurrence) => [
    ...ranksOf(occurrence),
    linesToEdit(occurrence.breach.code).length === 0,
    !occurrence.pair.endsWith(' with itself'),
  ],
  ({ pair }) => pair,
);

const distinct = <T>(items: readonly T[]): T[] => [...new Set(items)];

/**
 * Joins the occurrences with one id. If the baseline accepts only some of them, the finding lists
 * just the pairs and places of the open ones.
 */
const findingOf = (alike: readonly Occurrence[]): JoinedFinding => {
  const sorted = alike.toSorted(clearestFirst);
  const { pair: _, ...first } = sorted[0] as Occurrence;
  // Open occurrences are sorted first.
  const areAllAccepted = first.accepted !== undefined;
  const shown = sorted.filter(({ accepted }) => areAllAccepted || accepted === undefined);
  const frames = shown.flatMap(({ breach }) => linesToEdit(breach.code)[0] ?? []);
  return {
    ...first,
    title: first.breach.label?.title ?? first.id,
    pairs: distinct(shown.flatMap(({ pair }) => pair || [])),
    columns: distinct(shown.flatMap(({ columns }) => columns)),
    places: [...grouped(frames, ({ file, line }) => `${file}:${line}`).values()].map(
      ([frame]) => frame,
    ),
    folders: sorted.map(({ folder }) => folder),
  };
};

/** Among equally grave findings, races come first, and then those that show in more pairs. */
export const findingsAmong = (occurrences: readonly Occurrence[]): JoinedFinding[] =>
  [...grouped(occurrences, ({ id }) => id).values()].map(findingOf).sort(
    byRanks(
      (finding) => [...ranksOf(finding), !finding.id.startsWith('race'), -finding.pairs.length],
      ({ id }) => id,
    ),
  );

/**
 * The occurrences in a run that is read without its test. Their pair and columns are empty, because
 * only the test stores those.
 */
export const occurrencesInRun = ({ checks, folder }: RunResult): Occurrence[] =>
  checks
    .flatMap(({ findings }) => findings)
    .flatMap(({ breach: proved, notice, text, isSeenOnce }) => {
      // A warning, or a failure that was seen once, has a `notice` in place of a breach.
      const breach = proved ?? notice;
      // Only a finding about the data has a label.
      if (!breach?.label) return [];
      const levelOfNotice = isSeenOnce ? 'seen-once' : 'warning';
      return {
        ...idsOf(breach.label),
        level: proved ? 'bug' : levelOfNotice,
        pair: '',
        columns: [],
        folder: basename(folder),
        breach,
        notes: proved ? [] : [text],
      };
    });
