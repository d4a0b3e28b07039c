/**
 * The answer of a command: what it has tried, its problems, and the exit code that follows from
 * them. Every format draws this. It uses only stored facts, so `report` and `merge` get the same.
 */

import { basename } from 'node:path';
import { decide } from '../../judge/decision/decide.ts';
import { combineExitCodes } from '../../judge/verdict/exit-code.ts';
import { byHarm } from '../../model/harm.ts';
import { type BaselineEntry, PROBLEM_STATES } from '../../model/problem.ts';
import type { RecheckOutcome } from '../../model/recheck.ts';
import { type SubjectWords, wordsOfRuns } from '../../model/subject.ts';
import type { RunResult } from '../../model/verdict.ts';
import { allServersInWords, isCustomLock, versionsInWords } from '../outcome/limits.ts';
import type { CommandRuns } from '../report.ts';
import { shortLockName } from '../text/lock-name.ts';
import { caveatProblemsOf } from './caveat-problems.ts';
import { failoverProblemsOf } from './failover-problems.ts';
import { failoversOf, type TriedFailover, topicsOf } from './failovers.ts';
import { findingProblemsOf } from './finding-problems.ts';
import { occurrencesInRun } from './findings.ts';
import { type Gap, gapsOf, methodOf } from './gaps.ts';
import { headlineOf } from './headline.ts';
import { withLibraryAdvice } from './library-advice.ts';
import { notesOf, obsoleteEntries } from './notes.ts';
import { oneForEachCause } from './one-cause.ts';
import { openQuestionsOf } from './open-questions.ts';
import { type DecidedProblem, type ExplainedProblem, limitsLast, type Tried } from './problem.ts';
import { recheckOf } from './recheck.ts';
import { scenarioProblemsOf } from './scenario-problems.ts';
import { type Situations, situationsOf } from './situations.ts';

export interface Answer {
  readonly results: CommandRuns;
  readonly subject: SubjectWords;
  /** Absent unless all runs are of one lock. */
  readonly lock?: { readonly name: string; readonly shortName: string; readonly isCustom: boolean };
  /** Such as `one Redis and Sentinel`, or `PostgreSQL and Redis`. Empty for logs. */
  readonly servers: string;
  /** The sentence that names their versions. There is none if no run knows them. */
  readonly versions: readonly string[];
  readonly exitCode: number;
  readonly headline: string;
  /** The worst comes first. */
  readonly problems: readonly DecidedProblem[];
  /** What was tried. All are empty unless the command has tested one lock of the user's own. */
  readonly situations: Situations;
  readonly failovers: readonly TriedFailover[];
  readonly topics: readonly Tried[];
  readonly gaps: readonly Gap[];
  /** Sentences on how the test has checked the data and the queries. */
  readonly method: readonly string[];
  readonly obsolete: readonly BaselineEntry[];
  readonly recheck?: RecheckOutcome | undefined;
}

const onlyLockOf = ({ runs }: CommandRuns): Answer['lock'] => {
  const [first] = runs;
  if (!first || first.lock === '' || runs.some(({ lock }) => lock !== first.lock)) return undefined;
  return { name: first.lock, shortName: shortLockName(first.lock), isCustom: isCustomLock(first) };
};

/** What the runs and the trials have found, before the open questions. */
const problemsFoundIn = (results: CommandRuns): ExplainedProblem[] => {
  const { test, runs } = results;
  const occurrences = test ? (test.data?.occurrences ?? []) : runs.flatMap(occurrencesInRun);
  const folders = occurrences.map(({ folder }) => folder);
  const ofScenarios = scenarioProblemsOf(
    results,
    ({ breach }, { folder }) => breach?.label !== undefined && folders.includes(basename(folder)),
  );
  const problems = [
    ...findingProblemsOf(occurrences, results),
    ...oneForEachCause(ofScenarios, results).map(withLibraryAdvice),
    ...failoverProblemsOf(results),
    ...oneForEachCause(caveatProblemsOf(results), results),
  ];
  const hasSeveralLocks = runs.some(({ lock }) => lock !== runs[0]?.lock);
  return problems.map((problem) => {
    const [run] = problem.runs;
    const needsLock = hasSeveralLocks && run && isCustomLock(run);
    return needsLock
      ? { ...problem, title: `${shortLockName(run.lock)}: ${problem.title}` }
      : problem;
  });
};

const decided = (problems: readonly ExplainedProblem[], { baseline, test }: CommandRuns) => {
  const rules = {
    entries: baseline?.entries ?? [],
    ignored: test?.ignored ?? [],
    failsOnWarnings: test?.failsOnWarnings === true,
  };
  return problems
    .map((problem) => ({ ...problem, ...decide(problem, rules) }))
    .sort(
      (one, other) =>
        PROBLEM_STATES.indexOf(one.state) - PROBLEM_STATES.indexOf(other.state) ||
        byHarm(one.harm, other.harm) ||
        limitsLast(one, other),
    )
    .map((problem, index): DecidedProblem => ({ ...problem, number: index + 1 }));
};

/** A problem that the first answer did not have, such as a note on the baseline, is counted on. */
const withFirstNumbers = (
  problems: DecidedProblem[],
  { numberedWith, ...results }: CommandRuns,
): DecidedProblem[] => {
  if (!numberedWith) return problems;
  const baseline = { file: results.baseline?.file ?? '', entries: numberedWith };
  const unmatched = new Set(answerOf({ ...results, baseline }).problems);
  let lastNumber = unmatched.size;
  return problems.map((problem) => {
    const first = [...unmatched].find(
      ({ id, title }) => id === problem.id && title === problem.title,
    );
    if (first) unmatched.delete(first);
    else lastNumber += 1;
    return { ...problem, number: first?.number ?? lastNumber };
  });
};

export const answerOf = (results: CommandRuns): Answer => {
  const { runs, test } = results;
  const lock = onlyLockOf(results);
  const subject = wordsOfRuns(runs);
  const isOfCustomLock = test !== undefined || lock?.isCustom === true;
  const found = problemsFoundIn(results);
  const situations = isOfCustomLock
    ? situationsOf(results, subject, found)
    : { questions: [], rows: [] };
  const tried = { situations: situations.rows, failovers: failoversOf(results, found) };
  const obsolete = obsoleteEntries(results, found, [...tried.situations, ...tried.failovers]);
  const asked = { ...tried, situations: [...situations.questions, ...situations.rows] };
  const all = [
    ...found,
    ...openQuestionsOf(results, asked, subject),
    ...notesOf(results, obsolete),
  ];
  const recheck = recheckOf(test, all);
  const problems = withFirstNumbers(decided(recheck?.problems ?? all, results), results);
  const failoverRow = situations.questions.find(({ name }) => name === 'failover');
  const topics = recheck ? [] : topicsOf(results, failoverRow, { subject, problems: all });
  // A command that an error has ended exits with the code of that error, whatever it had found.
  const ending = problems.filter(({ id }) => id === 'failure');
  return {
    results,
    subject,
    ...(lock && { lock }),
    servers: allServersInWords(runs),
    versions: versionsInWords(runs),
    exitCode: combineExitCodes((ending.length > 0 ? ending : problems).map((it) => it.exitCode)),
    headline:
      recheck?.headline ?? headlineOf({ ...results, ...tried, subject, problems }, isOfCustomLock),
    problems,
    situations,
    failovers: failoversOf(results, all),
    topics,
    gaps: recheck ? [{ text: recheck.gap }] : gapsOf(results, { ...tried, topics }, subject),
    method: recheck?.method ?? methodOf(results),
    obsolete,
    recheck: recheck?.outcome,
  };
};

/** Such as `Your service (python shop.py) on PostgreSQL`. It is not escaped. */
export const testedInWords = ({ subject, lock, servers }: Answer): string =>
  lock ? `Your ${subject.noun} (${lock.shortName}) on ${servers}` : '';

/** The problems that a run shows, the worst first. */
export const problemsOfRun = ({ problems }: Answer, run: RunResult) =>
  problems.filter(({ runs }) => runs.includes(run));

export const needsAction = ({ state }: DecidedProblem): boolean =>
  state === 'fails' || state === 'open';

/** The runs that keep the command from passing. */
export const runsWithProblems = (results: CommandRuns): RunResult[] =>
  answerOf(results).problems.flatMap((problem) => (needsAction(problem) ? problem.runs : []));
