/**
 * Computes the scorecard: the summary of a command that the terminal, the HTML page and Markdown
 * all render. It has a headline, the runs sorted into groups (bugs, limits, passes and so on), and
 * for a user's own (custom) lock a table of questions, which are situations such as "what if the
 * holder is paused?". For the command `test`, it also has the verdict and the exit code.
 */

import { CALLS_IN_TURN } from '../../model/data.ts';
import { grouped } from '../../model/grouped.ts';
import { QUESTION_IDS } from '../../model/question.ts';
import { hasEndedEarly, type TestFacts } from '../../model/test-facts.ts';
import type { RunResult } from '../../model/verdict.ts';
import { isCustomLock, serversInWords } from '../outcome/limits.ts';
import { runNameOf, witnessInWords } from '../outcome/run-in-words.ts';
import type { VerdictWord } from '../outcome/verdict-in-words.ts';
import type { Runs, SkippedRun } from '../report.ts';
import { shortLockName } from '../text/lock-name.ts';
import { type Answer, answersOf, rowsOfAnswers } from './answers.ts';
import { dataInWords } from './data-answers.ts';
import { entriesByMistake, type ScorecardEntry, scenariosOf } from './entries.ts';
import { GROUPS, type GroupDefinition, type GroupName } from './groups.ts';
import { type Headline, headlineOf } from './headline.ts';
import { type ScoredRun, scoredRunsOf } from './scored-run.ts';
import { type TestVerdict, testVerdictOf } from './test-verdict.ts';

export interface Group extends Pick<GroupDefinition, 'name' | 'label' | 'colour' | 'needsAction'> {
  readonly title: string;
  readonly meaning?: string;
  readonly advice?: string;
  readonly entries: readonly ScorecardEntry[];
  /** The runs of all entries. */
  readonly runs: readonly ScoredRun[];
}

export interface Scorecard {
  readonly headline: Headline;
  /**
   * Sentences below the headline, on what these runs cannot show. `witness` is about what the test
   * could not observe of an application, and `questions` about what was not tested.
   */
  readonly scope: { readonly witness: readonly string[]; readonly questions: readonly string[] };
  /** The answer to each question. Empty unless all runs test one custom lock. */
  readonly answers: readonly Answer[];
  /**
   * The answers, and a row for the other scenarios. Empty for a single scenario, where `scope` says
   * enough.
   */
  readonly table: readonly Answer[];
  /** Absent unless all runs are of one lock. */
  readonly lock?: { readonly name: string; readonly shortName: string; readonly isCustom: boolean };
  /** Such as `one Redis and Sentinel`. Empty for logs. */
  readonly servers: string;
  /** Only groups that have runs. */
  readonly groups: readonly Group[];
  readonly skipped: readonly SkippedRun[];
  /** Why the command could not make all runs. */
  readonly failure?: string;
  /** Present if the command was `test`. */
  readonly test?: TestVerdict;
}

/** From bad to worst. Any other verdict has the index -1, and so is the mildest. */
const BAD_VERDICTS: readonly VerdictWord[] = ['UNAVAILABLE', 'NOT SAFE'];

const worstFirst = (a: ScoredRun, b: ScoredRun): number =>
  BAD_VERDICTS.indexOf(b.word) - BAD_VERDICTS.indexOf(a.word);

const groupOf = (
  { name, label, colour, needsAction, meaning, ...definition }: GroupDefinition,
  members: readonly ScoredRun[],
  test: TestFacts | undefined,
): Group => {
  const sorted = members.toSorted(worstFirst);
  const entries = definition.listsMistakes ? entriesByMistake(sorted) : [{ runs: sorted }];
  const runs = entries.flatMap((entry) => entry.runs);
  // If the user gave invariants for their data, only a broken invariant calls for a remedy.
  const advice = test?.data && name === 'limits' ? undefined : definition.advice?.(runs);
  const texts = {
    title: (test && definition.titleInTest) ?? definition.title(runs),
    ...(meaning !== undefined && { meaning }),
    ...(advice !== undefined && { advice }),
  };
  // `test` passes missing precautions and ignored bugs.
  const passes = test !== undefined && runs.every(({ status }) => status === 'passed');
  return {
    name,
    label,
    colour: passes && colour === 'red' ? 'yellow' : colour,
    needsAction: needsAction && !passes,
    ...texts,
    entries,
    runs,
  };
};

/** Warns that a single run answers at most one question. */
const askedInWords = (answers: readonly Answer[]): string => {
  const asked = answers.find(({ outcome }) => outcome !== 'not-tested');
  const all = QUESTION_IDS.length;
  const open = asked
    ? `${all - 1} of ${all} questions are open: this run asks only what happens if ${asked.question}`
    : `All ${all} questions are open, such as what happens if the holder dies`;
  return `${open}. Run all scenarios for the full answer.`;
};

/**
 * The sentences below the headline of `test`: what fails it, what it tried, and what it left out.
 */
const notesOfTest = (test: TestVerdict, { data, endedBy }: TestFacts): string[] => {
  // The sweep tries each fault at each request of the lock. It is not worth a sentence if only the
  // data was tested, or if the test ended because the data broke even with one call at a time.
  const wasLockTested = data?.withoutLock === undefined;
  const mentionsSweep = wasLockTested && endedBy !== CALLS_IN_TURN;
  return [
    ...test.objections.map(({ text }) => text),
    ...(mentionsSweep ? [test.sweep] : []),
    ...(data ? dataInWords(data) : []),
    ...test.untested,
  ];
};

/** The lock that all runs tested. Undefined for several locks, and for logs. */
const onlyLockOf = (results: readonly RunResult[]): Scorecard['lock'] => {
  const [first] = results;
  if (!first || first.lock === '' || results.some(({ lock }) => lock !== first.lock)) {
    return undefined;
  }
  return { name: first.lock, shortName: shortLockName(first.lock), isCustom: isCustomLock(first) };
};

/**
 * The rows in order: the failures that need no fault, two calls at once (`race`), the questions,
 * and the other scenarios.
 */
const tableOf = (
  { withoutFault, race, answers, others }: ReturnType<typeof answersOf>,
  isTest: boolean,
): Answer[] => {
  // The headline of `test` counts the rows that survive as situations. "Other scenarios" is not a
  // situation, so there it is shown only if it failed.
  const showsOthers = others && !(isTest && ['survives', 'not-tested'].includes(others.outcome));
  return [withoutFault ?? [], race ?? [], rowsOfAnswers(answers), showsOthers ? others : []].flat();
};

export const scorecardOf = (commandRuns: Omit<Runs, 'version'>): Scorecard => {
  // `testFacts` is present only for the command `test`. `isRepeat` means that only earlier failures
  // were run again, and `shard` that other machines make the rest of the runs.
  const { runs: results, skipped, failure, isRepeat = false, shard, test: testFacts } = commandRuns;
  const runs = scoredRunsOf(commandRuns);
  const members = grouped(runs, (run) => GROUPS.find(({ fits }) => fits(run))?.name ?? 'safe');
  const inGroup = (name: GroupName): readonly ScoredRun[] => members.get(name) ?? [];
  const lock = onlyLockOf(results);
  const isIncomplete = failure !== undefined;
  const rows: ReturnType<typeof answersOf> = lock?.isCustom
    ? answersOf({
        runs,
        skipped,
        isIncomplete: isIncomplete || hasEndedEarly(testFacts),
        data: testFacts?.data,
      })
    : { answers: [] };
  const { answers, race } = rows;
  const openQuestions = answers.filter(({ outcome }) => outcome === 'not-tested').length;
  const isAlone = runs.length + skipped.length === 1;
  const isOneScenario = scenariosOf(runs).length + skipped.length === 1;
  const isLonePass =
    answers.length > 0 && isAlone && !isRepeat && runs.every(({ status }) => status === 'passed');
  const notesOfRun = isLonePass ? [askedInWords(answers)] : [];
  const test =
    testFacts &&
    testVerdictOf({
      facts: testFacts,
      runs,
      answers,
      race,
      isIncomplete,
      isPart: shard !== undefined,
    });
  return {
    ...(test && { test }),
    headline:
      test?.headline ??
      headlineOf({ runs, inGroup, isIncomplete, isRepeat, openQuestions }, isAlone),
    scope: {
      // Only an application's run has a `witness` (the evidence of its holds, such as its log).
      // Those runs are left out for `test`, whose own notes say what it could not observe.
      witness: witnessInWords(testFacts ? results.filter(({ witness }) => !witness) : results),
      questions: test ? notesOfTest(test, testFacts) : notesOfRun,
    },
    answers,
    table: isOneScenario && !testFacts?.data ? [] : tableOf(rows, test !== undefined),
    ...(lock && { lock }),
    servers: serversInWords(results),
    groups: GROUPS.filter(({ name }) => members.has(name)).map((definition) =>
      groupOf(definition, inGroup(definition.name), testFacts),
    ),
    skipped,
    ...(failure !== undefined && { failure }),
  };
};

/** A run's name: `failover`, or `failover on redlock` if the scorecard has several locks. */
export const nameOn = (
  card: Scorecard,
  { lock, trial, ...run }: Pick<RunResult, 'scenario' | 'asked' | 'lock' | 'trial'>,
): string => {
  if (run.scenario === '') return 'logs';
  const lockSuffix = lock === card.lock?.name ? '' : ` on ${lock}`;
  const trialSuffix = trial === undefined ? '' : `, trial ${trial}`;
  return `${runNameOf(run)}${lockSuffix}${trialSuffix}`;
};
