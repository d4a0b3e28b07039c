/** What the user should know about the command itself. A note fails nothing. */

import { isAbout, isOfLock, isSamePlace } from '../../judge/decision/baseline-entries.ts';
import { changedFilesInAnswer } from '../../model/changed-files.ts';
import { breachNamed, PRECAUTIONS } from '../../model/failures.ts';
import { LOST_WRITE } from '../../model/lost-writes.ts';
import { list, plural } from '../../model/phrases.ts';
import type { BaselineEntry, Problem } from '../../model/problem.ts';
import { refusalsInAnswer } from '../../model/refused-addresses.ts';
import type { ForgottenKeys } from '../../model/stored/data-facts.ts';

import type { CommandRuns } from '../report.ts';
import { isApplicationBug } from './data-trials.ts';
import { hasPassed } from './evidence.ts';
import { type ExplainedProblem, plainProblem, type Tried } from './problem.ts';

const MOST_NAMED_KEYS = 5;

const someOf = (names: readonly string[]): string =>
  list(names.length > MOST_NAMED_KEYS ? [...names.slice(0, MOST_NAMED_KEYS), 'more'] : names);

const noteOnKeys = ({ families, counters }: ForgottenKeys): ExplainedProblem => ({
  ...plainProblem(
    'forgotten-keys',
    'none',
    `A replica that lags forgets the writes to ${someOf([...new Set([...counters, ...families])])}`,
    counters.length > 0
      ? [`If the number in ${someOf(counters)} must be exact, state an invariant with --verify.`]
      : [],
  ),
  topic: 'work',
});

const isMistakeOfLock = ({ problem: name }: BaselineEntry): boolean =>
  name !== undefined &&
  (Object.hasOwn(PRECAUTIONS, name) ||
    (breachNamed(name) !== undefined && !isApplicationBug({ name })));

/** Whether the command has played all scenarios and all trials of the sweep. */
const isWholeTest = ({ test, shard }: CommandRuns): boolean =>
  test !== undefined &&
  [shard, test.only, test.skippedSituations, test.isRacesOnly].every((part) => !part) &&
  test.unfinished.length === 0 &&
  test.sweep.tried === test.sweep.trials;

/**
 * The entries whose problem was provoked, and has not shown: all their places have passed. A lock's
 * mistake may have shown in those places by chance, so only a whole test is sure to provoke it.
 */
export const obsoleteEntries = (
  results: CommandRuns,
  problems: readonly Problem[],
  tried: readonly Tried[],
): BaselineEntry[] =>
  (results.baseline?.entries ?? []).filter((entry) => {
    const { runs, test } = results;
    if (isMistakeOfLock(entry) && !isWholeTest(results)) return false;
    const ofLock = runs.filter((run) => isOfLock(entry, run));
    const failed = ofLock.filter((run) => !hasPassed(run)).map(({ scenario }) => scenario);
    // The id of a finding tells which search could have found it: that for races, or with faults.
    const search = /^(race|fault)-/.exec(entry.problem ?? '')?.[1] as 'race' | 'fault' | undefined;
    const passes = tried.filter(({ name }) =>
      tried.every((row) => row.name !== name || row.result === 'passed'),
    );
    // A situation may have the name of one of its scenarios, and then its row decides.
    const isSituation = (name: string): boolean =>
      entry.problem !== undefined && tried.some((row) => row.name === name);
    const scenarios = ofLock
      .map(({ scenario }) => scenario)
      .filter((name) => !failed.includes(name) && !isSituation(name));
    const places = search
      ? (test?.data?.searched?.[search] ?? [])
      : [...passes.map(({ name }) => name), ...scenarios];
    const isFound = (problem: Problem): boolean =>
      (problem.alias !== undefined && problem.alias === entry.alias) ||
      problem.sightings.some((sighting) => isAbout(entry, problem, sighting));
    return (
      ofLock.length > 0 &&
      entry.in.every((place) => places.some((passed) => isSamePlace(place, passed))) &&
      !problems.some(isFound)
    );
  });

const stretchInWords = (runs: CommandRuns['runs']): string[] => {
  const count = runs.filter((run) =>
    [run, ...(run.tries ?? [])].some(({ stretch }) => stretch),
  ).length;
  return count === 0
    ? []
    : [
        `It kept processes of the test from running. So in ${plural(count, 'scenario')}, the test has lengthened the times that it is free to choose.`,
      ];
};

export const notesOf = (
  { test, baseline, runs }: CommandRuns,
  obsolete: readonly BaselineEntry[],
): ExplainedProblem[] => {
  const { data, refusedCommands, refusedAddresses, changedFiles, sweep } = test ?? {};
  const keys = data?.faults[LOST_WRITE]?.forgottenKeys;
  const noteOn = (id: string, title: string, effects: readonly string[]): ExplainedProblem[] =>
    effects.length > 0 ? [plainProblem(id, 'none', title, effects)] : [];
  return [
    ...noteOn(
      'refused-addresses',
      'The test has refused some addresses',
      refusalsInAnswer(refusedAddresses),
    ),
    ...noteOn('changed-files', 'Your files are as they were', changedFilesInAnswer(changedFiles)),
    ...noteOn(
      'refused-commands',
      'Redis has refused some commands',
      [refusedCommands ?? []].flat(),
    ),
    ...noteOn('remarks', 'The test has remarks on your application', data?.warnings ?? []),
    ...noteOn('slow-machine', 'This machine was slow', stretchInWords(runs)),
    ...(keys ? [noteOnKeys(keys)] : []),
    ...noteOn('slow:sweep', 'The lock was slow to recover', [sweep?.slowest?.text ?? []].flat()),
    ...noteOn(
      'obsolete',
      `${baseline?.file} accepts what no longer occurs`,
      obsolete.map(
        (entry) =>
          `Remove the entry for ${entry.problem ?? list(entry.in)}${entry.title ? ` (${entry.title})` : ''}, or pass --update-baseline.`,
      ),
    ),
  ];
};
