/** Sorts the runs of a group by their mistakes, so that each mistake is said once. */

import type { Mistake } from '../../judge/verdict/mistakes.ts';
import type { Breach } from '../../model/duty.ts';
import { grouped } from '../../model/grouped.ts';
import type { ScoredRun } from './scored-run.ts';

/** A mistake of the lock, with all runs that show it. */
export interface SharedMistake extends Pick<Mistake, 'kind' | 'name' | 'title'> {
  /** Empty if the cause is not known. */
  readonly advice: readonly string[];
  /** From the first of the runs. */
  readonly breach?: Breach;
  readonly shownBy: readonly ScoredRun[];
}

export interface ScorecardEntry {
  /** Absent for runs without a named mistake. */
  readonly mistake?: SharedMistake;
  /** A run with several bugs belongs to the entry of its first, so an entry may have no runs. */
  readonly runs: readonly ScoredRun[];
}

export const scenariosOf = (runs: readonly ScoredRun[]): string[] => [
  ...new Set(runs.map(({ result }) => result.scenario)),
];

/** Proved bugs come first, and runs without a named mistake last. */
export const entriesByMistake = (runs: readonly ScoredRun[]): ScorecardEntry[] => {
  const sightings = runs.flatMap((run) => run.mistakes.map((mistake) => ({ run, mistake })));
  const entries = [...grouped(sightings, ({ mistake }) => mistake.title).values()].flatMap(
    (same): ScorecardEntry[] => {
      if (!same[0]) return [];
      const { kind, name, title, breach } = same[0].mistake;
      // The advice of a breach goes with its proof.
      const advice = breach
        ? [breach.advice]
        : [...new Set(same.flatMap(({ mistake }) => mistake.advice ?? []))];
      const shownBy = same.map(({ run }) => run);
      const own = shownBy.filter(({ mistakes }) => mistakes[0]?.title === title);
      return [
        { mistake: { kind, name, title, advice, ...(breach && { breach }), shownBy }, runs: own },
      ];
    },
  );
  const unnamed = runs.filter(({ mistakes }) => mistakes.length === 0);
  return [
    ...entries.toSorted(
      (one, other) => Number(!one.mistake?.breach) - Number(!other.mistake?.breach),
    ),
    ...(unnamed.length > 0 ? [{ runs: unnamed }] : []),
  ];
};
