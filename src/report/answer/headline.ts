/** Words the first line of an answer, which names its worst problem. */

import { isInterruption } from '../../model/failovers.ts';
import { grouped } from '../../model/grouped.ts';
import { asClause, list, plural } from '../../model/phrases.ts';
import { isOnlyFailovers } from '../../model/question.ts';
import type { SubjectWords } from '../../model/subject.ts';
import type { RunResult } from '../../model/verdict.ts';
import { shortTitleOf } from '../outcome/run-in-words.ts';
import { verdictWord } from '../outcome/verdict-in-words.ts';
import type { CommandRuns } from '../report.ts';
import { uncomparedInWords } from './data-trials.ts';
import type { TriedFailover } from './failovers.ts';
import { type DecidedProblem, hasResult, type Tried } from './problem.ts';

interface Facts extends CommandRuns {
  readonly subject: SubjectWords;
  readonly problems: readonly DecidedProblem[];
  readonly situations: readonly Tried[];
  readonly failovers: readonly TriedFailover[];
}

const NOUNS = { bug: 'bug', precaution: 'missing precaution', limit: 'limit' } as const;

/** Such as `1 bug and 2 limits fail the test`. */
const countInWords = (failing: readonly DecidedProblem[]): string => {
  const nounOf = ({ cause }: DecidedProblem) => NOUNS[cause as keyof typeof NOUNS];
  const counts = failing.every(nounOf)
    ? [...grouped(failing, nounOf)].map(([noun, { length }]) => plural(length, noun))
    : [plural(failing.length, 'problem')];
  return `${list(counts)} ${failing.length === 1 ? 'fails' : 'fail'} the test`;
};

/** Claims that the data survives only for the situations in which it was checked. */
const survivalInWords = ({ situations, subject: { judged }, test }: Facts): string[] => {
  const passed = situations.filter(({ result }) => result === 'passed');
  const isWhole = passed.length === situations.filter(hasResult).length;
  if (passed.length === 0 || !isWhole || test?.isRacesOnly) return [];
  const dataCount = passed.filter(({ isOfData }) => isOfData).length;
  const all = `${passed.length === situations.length ? 'all' : 'the'} ${plural(passed.length, 'tested scenario group')}`;
  if (dataCount === 0) return [`Your ${judged} survives ${all}`];
  if (dataCount === passed.length) return [`Your data survives ${all}`];
  return [
    `Your data survives ${plural(dataCount, 'scenario group')}, and your ${judged} ${passed.length - dataCount} more`,
  ];
};

const faultsInWords = (tried: readonly TriedFailover[]): string =>
  tried.every(({ failover }) => isInterruption(failover.failover))
    ? `${plural(tried.length, 'interruption')}, but no server has failed over`
    : plural(tried.length, 'failover');

const passInWords = (facts: Facts): string[] => {
  const { problems, failovers, runs, test, shard, isRepeat } = facts;
  const accepted = problems.filter(({ state }) => state === 'accepted').length;
  if (accepted > 0)
    return [`Nothing new has gone wrong. You have accepted ${plural(accepted, 'problem')}`];
  if (runs.length === 0 && !shard && !test?.data) return ['Nothing was tested'];
  const scope = shard ? ' in this part' : '';
  const noBugs = `No bugs found${isRepeat ? ' in these runs' : scope}`;
  // The races of a test of the failovers only find the places for its faults.
  const isAside = (id: string): boolean => isOnlyFailovers(test?.only) && id.startsWith('race');
  const warnings = problems.filter(({ id, harm }) => harm === 'warning' && !isAside(id));
  const count = warnings.length > 1 ? `are ${warnings.length} warnings, such as` : 'is a warning:';
  return [
    ...(warnings[0]
      ? [`${noBugs}, but there ${count} "${warnings[0].title}"`]
      : [noBugs, ...survivalInWords(facts)]),
    ...(failovers.length > 0
      ? [`Each instance works again after ${faultsInWords(failovers)}`]
      : []),
    ...(test?.isRacesOnly ? ['The test tried races, and no faults'] : []),
    ...uncomparedInWords(test?.data),
  ];
};

const ofCustomLock = (facts: Facts): string[] => {
  const { problems } = facts;
  const failing = problems.filter(({ state }) => state === 'fails');
  const open = problems.find(({ state }) => state === 'open');
  const doubt = open && `No full answer: ${asClause(open.title)}`;
  const [worst] = failing;
  if (!worst) return doubt ? [doubt] : passInWords(facts);
  const isIncomplete = open?.harm === 'error' || open?.harm === 'cut-short';
  return [
    worst.news ?? worst.title,
    countInWords(failing),
    ...(open && isIncomplete ? [open.title] : []),
  ];
};

const ofSingleRun = (run: RunResult, isOpen: boolean): string => {
  const verdict = `${run.scenario === '' ? 'Your logs' : shortTitleOf(run)}: ${verdictWord(run)}`;
  if (run.verdict !== 'holds' || !isOpen) return verdict;
  return `${verdict}, but ${run.asExpected ? 'the run ended with an error' : 'a failure was expected'}`;
};

/** Built-in locks are demonstrations, so it counts the runs that came out as expected. */
const ofExpectations = ({ runs, skipped, problems, failure }: Facts): string[] => {
  const runsThat = (state: DecidedProblem['state']): RunResult[] => [
    ...new Set(problems.flatMap((problem) => (problem.state === state ? problem.runs : []))),
  ];
  const [only] = runs;
  if (only && runs.length + skipped.length === 1 && failure === undefined) {
    return [ofSingleRun(only, runsThat('open').length > 0)];
  }
  const all = plural(runs.length, 'run');
  const failed = runsThat('fails').length;
  const unproved = runsThat('open').length;
  const gaps = [
    ...(unproved > 0 ? [`${plural(unproved, 'run')} proved nothing`] : []),
    ...(failure === undefined ? [] : ['not all runs could be made']),
  ];
  if (failed > 0) return [[`${failed} of ${all} failed`, ...gaps].join(', and ')];
  const known = runs.filter((run) => verdictWord(run) === 'KNOWN UNSAFE').length;
  const accepted = runs.filter(
    (run) => run.accepted !== undefined || runsThat('accepted').includes(run),
  );
  const failures = [
    ...(known > 0 ? [`${known} known unsafe`] : []),
    ...(accepted.length > 0 ? [plural(accepted.length, 'accepted failure')] : []),
  ];
  const summary = `${runs.length - unproved} of ${all} came out as expected${failures.length > 0 ? ` (${failures.join(', ')})` : ''}`;
  return [gaps.length > 0 ? `${summary}, but ${gaps.join(', and ')}` : summary];
};

/** The results of the runs do not tell of a question that belongs to none of them. */
const doubtsBesideRuns = ({ problems }: Facts): string[] =>
  problems
    .filter(({ state, harm, runs }) => state === 'open' && harm !== 'error' && runs.length === 0)
    .map(({ title }) => title);

const ONLY_REPEATED = 'Only earlier failures were repeated: run everything for the full answer';

/** It has no final full stop, and may contain names from the user. */
export const headlineOf = (facts: Facts, isOfCustomLock: boolean): string => {
  const { runs, test, failure, isRepeat } = facts;
  if (runs.length === 0 && !test) {
    return failure === undefined ? 'No run was made' : 'No result: the command did not finish';
  }
  const sentences = isOfCustomLock
    ? ofCustomLock(facts)
    : [...ofExpectations(facts), ...doubtsBesideRuns(facts)];
  return [...sentences, ...(isRepeat ? [ONLY_REPEATED] : [])].join('. ');
};
