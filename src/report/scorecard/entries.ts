/**
 * Groups failed runs by their mistake, so that a report explains each mistake once. If five
 * scenarios reveal the same unsafe release, they become one entry with one proof and one piece of
 * advice.
 */

import type { Mistake } from '../../judge/verdict/mistakes.ts';
import type { Breach } from '../../model/duty.ts';
import { grouped } from '../../model/grouped.ts';
import type { ScoredRun } from './scored-run.ts';

/** A mistake of the lock, with all runs that show it. */
export interface SharedMistake extends Pick<Mistake, 'kind' | 'name' | 'title' | 'evidence'> {
  /** Empty if the cause is not known. */
  readonly advice: readonly string[];
  /** The breach of the first run in `shownBy`, whose proof the report shows. */
  readonly breach?: Breach;
  /** What the proof shows, in a sentence. */
  readonly summary?: string;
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
    (sameMistake): ScorecardEntry[] => {
      if (!sameMistake[0]) return [];
      // An error that a server kept returning often explains the mistake, so its run is preferred.
      const shownSighting =
        sameMistake.find(({ mistake }) => mistake.hasRepeatedError) ?? sameMistake[0];
      const { kind, name, title, breach, evidence, text } = shownSighting.mistake;
      const summary = breach && (breach.summary ?? text);
      // Take only the advice that belongs to the proof that is shown.
      const advice = breach
        ? [breach.advice].filter(Boolean)
        : [...new Set(sameMistake.flatMap(({ mistake }) => mistake.advice ?? []))];
      const shownBy = [...new Set([shownSighting, ...sameMistake])].map(({ run }) => run);
      const ownRuns = shownBy.filter(({ mistakes }) => mistakes[0]?.title === title);
      return [
        {
          mistake: {
            kind,
            name,
            title,
            advice,
            ...(breach && { breach }),
            ...(evidence && { evidence }),
            ...(summary && { summary }),
            shownBy,
          },
          runs: ownRuns,
        },
      ];
    },
  );
  const unnamed = runs.filter(({ mistakes }) => mistakes.length === 0);
  return [
    ...entries.toSorted(
      (first, second) => Number(!first.mistake?.breach) - Number(!second.mistake?.breach),
    ),
    ...(unnamed.length > 0 ? [{ runs: unnamed }] : []),
  ];
};
