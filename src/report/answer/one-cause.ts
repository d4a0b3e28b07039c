/**
 * Makes one problem of each cause, whatever it leads to. It is the only place that lists a run under
 * a bug, and it does so only by what that run has shown itself:
 *
 * - Runs that show the same mistake, or end with the same error, share a problem.
 * - A hang or a standstill is a symptom. It belongs to a bug that has the same onset.
 * - A scenario that a bug has kept from going on is named under that bug.
 */

import { basename } from 'node:path';
import { grouped } from '../../model/grouped.ts';
import { list } from '../../model/phrases.ts';
import { bugOfRepeatedStall } from '../../model/repeated-stall.ts';
import { RUNS } from '../../model/runs-folder.ts';
import type { Onset, RunResult } from '../../model/verdict.ts';
import { replayCommand, runNameOf } from '../outcome/run-in-words.ts';
import type { CommandRuns } from '../report.ts';
import { type ExplainedProblem, harmOfProblem, type Offer } from './problem.ts';

/** More runs than these only repeat what the first have shown. */
const MOST_REPLAYS = 3;

export const replayOffers = (runs: readonly RunResult[]): Offer[] =>
  runs
    .filter(({ scenario }) => scenario !== '')
    .slice(0, MOST_REPLAYS)
    .map((run) => ['To check a fix:', replayCommand(`${RUNS}/${basename(run.folder)}`, run)]);

/** They show that an instance or the lock has stopped, and not why. */
const isSymptom = ({ id }: ExplainedProblem): boolean =>
  ['liveness:hung-instance', 'liveness', 'cause-unknown:liveness'].includes(id);

const ONSETS_IN_WORDS: Readonly<Record<Onset, string>> = {
  'silent-after-loss': 'after it had reported the lock as lost',
  'silent-after-failed-work': 'after its work had failed',
  'silent-after-work': 'after its work had ended',
};

const lockOf = ({ runs }: ExplainedProblem): string | undefined => runs[0]?.lock;

/** The problem itself, unless it is a symptom of one of the others. */
const causeOf = (problem: ExplainedProblem, all: readonly ExplainedProblem[]): ExplainedProblem => {
  const onset = isSymptom(problem) && problem.finding?.onset;
  const isCause = (other: ExplainedProblem): boolean =>
    other.cause === 'bug' &&
    !isSymptom(other) &&
    other.finding?.onset === onset &&
    lockOf(other) === lockOf(problem);
  return (onset && all.find(isCause)) || problem;
};

const namesOf = (problems: readonly ExplainedProblem[]): string[] =>
  [...new Set(problems.flatMap(({ runs }) => runs.map(runNameOf)))].filter(Boolean);

const wasPrevented = ({ sightings }: ExplainedProblem): boolean =>
  sightings.some(({ run }) => run?.wasPrevented);

/** The first problem that is no symptom keeps its words and its proof. */
const joined = (alike: readonly ExplainedProblem[], { skipped }: CommandRuns): ExplainedProblem => {
  const first = alike.find((one) => !isSymptom(one)) ?? (alike[0] as ExplainedProblem);
  const symptoms = alike.filter((one) => isSymptom(one) && one.id !== first.id);
  const onset = symptoms[0]?.finding?.onset;
  const runs = [...new Set([first, ...alike].flatMap((one) => one.runs))];
  const shown = namesOf(alike.filter((one) => !wasPrevented(one)));
  const prevented = [
    ...namesOf(alike.filter(wasPrevented)),
    ...skipped.flatMap(({ scenario, lock, reason }) =>
      bugOfRepeatedStall(reason) === first.id && lock === lockOf(first) ? scenario : [],
    ),
  ];
  return {
    ...first,
    sightings: alike.flatMap((one) =>
      one.sightings.map((seen) => (symptoms.includes(one) ? { ...seen, symptom: one.id } : seen)),
    ),
    effects: [
      ...first.effects,
      ...(shown.length > 0 ? [`It shows in ${list(shown)}.`] : []),
      ...(prevented.length > 0 ? [`It has kept ${list(prevented)} from going on.`] : []),
    ],
    seen: [
      ...first.seen,
      ...(onset
        ? [
            `In ${list(namesOf(symptoms))}, the work stopped without this proof. But there too, an instance sent no query of the lock ${ONSETS_IN_WORDS[onset]}.`,
          ]
        : []),
    ],
    offers: [...first.offers, ...replayOffers(runs)],
    runs,
  };
};

/** @param problems each of one run */
export const oneForEachCause = (
  problems: readonly ExplainedProblem[],
  results: CommandRuns,
): ExplainedProblem[] => {
  const keyOf = (problem: ExplainedProblem): string => {
    const { id, name, title } = causeOf(problem, problems);
    const [run] = problem.runs;
    if (harmOfProblem(problem) === 'error' && run?.failure !== undefined) {
      return JSON.stringify([run.failure.replace(/^instance \S+: /, ''), run.lock]);
    }
    // Two races have the same name, and without the id of a finding only their titles differ.
    return JSON.stringify([id, lockOf(problem), name && title]);
  };
  return [...grouped(problems, keyOf).values()].map((alike) => joined(alike, results));
};
