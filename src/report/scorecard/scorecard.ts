/**
 * The scorecard: the answer of a command, and its runs in groups. The terminal, the page and
 * Markdown all render this one value.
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
import { type Answer, answersOf } from './answers.ts';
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
  /** Sentences below the headline, on what these runs cannot show. */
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

const WORST_FIRST: readonly VerdictWord[] = ['UNAVAILABLE', 'NOT SAFE'];

const worstFirst = (one: ScoredRun, other: ScoredRun): number =>
  WORST_FIRST.indexOf(other.word) - WORST_FIRST.indexOf(one.word);

const groupOf = (
  { name, label, colour, needsAction, meaning, ...definition }: GroupDefinition,
  members: readonly ScoredRun[],
  test: TestFacts | undefined,
): Group => {
  const sorted = members.toSorted(worstFirst);
  const entries = definition.listsMistakes ? entriesByMistake(sorted) : [{ runs: sorted }];
  const runs = entries.flatMap((entry) => entry.runs);
  // With an invariant, only its failure calls for a remedy.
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

const askedInWords = (answers: readonly Answer[]): string => {
  const asked = answers.find(({ outcome }) => outcome !== 'not-tested');
  const all = QUESTION_IDS.length;
  const open = asked
    ? `${all - 1} of ${all} questions are open: this run asks only what happens if ${asked.question}`
    : `All ${all} questions are open, such as what happens if the holder dies`;
  return `${open}. Run all scenarios for the full answer.`;
};

export const scorecardOf = (made: Omit<Runs, 'version'>): Scorecard => {
  const { runs: results, skipped, failure, isRepeat, shard, test: facts } = made;
  const runs = scoredRunsOf(made);
  const members = grouped(runs, (run) => GROUPS.find(({ fits }) => fits(run))?.name ?? 'safe');
  const inGroup = (name: GroupName): readonly ScoredRun[] => members.get(name) ?? [];
  const [first] = results;
  const isOneLock =
    first !== undefined && first.lock !== '' && results.every(({ lock }) => lock === first.lock);
  const isIncomplete = failure !== undefined;
  const {
    answers = [],
    others,
    race,
  } = isOneLock && isCustomLock(first)
    ? answersOf({
        runs,
        skipped,
        isIncomplete: isIncomplete || hasEndedEarly(facts),
        data: facts?.data,
      })
    : {};
  const openQuestions = answers.filter(({ outcome }) => outcome === 'not-tested').length;
  const isAlone = runs.length + skipped.length === 1;
  const isOneScenario = scenariosOf(runs).length + skipped.length === 1;
  const needsScope =
    answers.length > 0 && isAlone && !isRepeat && runs.every(({ status }) => status === 'passed');
  const test =
    facts &&
    testVerdictOf({ facts, runs, answers, race, isIncomplete, isPart: shard !== undefined });
  const ofTest = test && [
    ...test.objections.map(({ text }) => text),
    ...(facts.data?.withoutLock === undefined && facts.endedBy !== CALLS_IN_TURN
      ? [test.sweep]
      : []),
    ...(facts.data ? dataInWords(facts.data) : []),
    ...test.untested,
  ];
  // The headline of `test` counts the ticks, and the other scenarios are no situation.
  const showsOthers = others && !(test && ['survives', 'not-tested'].includes(others.outcome));
  return {
    ...(test && { test }),
    headline:
      test?.headline ??
      headlineOf(
        { runs, inGroup, isIncomplete, isRepeat: isRepeat === true, openQuestions },
        isAlone,
      ),
    scope: {
      // `test` lists what the witness of an application cannot show with its other gaps.
      witness: witnessInWords(facts ? results.filter(({ witness }) => !witness) : results),
      questions: ofTest ?? (needsScope ? [askedInWords(answers)] : []),
    },
    answers,
    table:
      isOneScenario && !facts?.data
        ? []
        : [...(race ? [race] : []), ...answers, ...(showsOthers ? [others] : [])],
    ...(isOneLock && {
      lock: {
        name: first.lock,
        shortName: shortLockName(first.lock),
        isCustom: isCustomLock(first),
      },
    }),
    servers: serversInWords(results),
    groups: GROUPS.filter(({ name }) => members.has(name)).map((definition) =>
      groupOf(definition, inGroup(definition.name), facts),
    ),
    skipped,
    ...(failure !== undefined && { failure }),
  };
};

/** `failover`, or `failover on redlock` where the scorecard has several locks. */
export const nameOn = (
  card: Scorecard,
  { lock, trial, ...run }: Pick<RunResult, 'scenario' | 'asked' | 'lock' | 'trial'>,
): string =>
  run.scenario === ''
    ? 'logs'
    : `${runNameOf(run)}${lock === card.lock?.name ? '' : ` on ${lock}`}${trial === undefined ? '' : `, trial ${trial}`}`;
