/** Computes the scorecard, from which the terminal, the HTML page and Markdown are all rendered. */

import { failoverCaseOf, isInterruption } from '../../model/failovers.ts';
import { grouped } from '../../model/grouped.ts';
import { plural } from '../../model/phrases.ts';
import { type SubjectWords, wordsOfRuns } from '../../model/subject.ts';
import { hasEndedEarly, type TestFacts } from '../../model/test-facts.ts';
import type { RunResult } from '../../model/verdict.ts';
import { allServersInWords, isCustomLock } from '../outcome/limits.ts';
import { runNameOf, witnessInWords } from '../outcome/run-in-words.ts';
import type { VerdictWord } from '../outcome/verdict-in-words.ts';
import type { Runs, SkippedRun } from '../report.ts';
import { shortLockName } from '../text/lock-name.ts';
import type { Answer } from './answer.ts';
import { answersOf, applicableAmong, rowsOfAnswers } from './answers.ts';
import { entriesByMistake, type ScorecardEntry, scenariosOf } from './entries.ts';
import { isListedIn } from './findings.ts';
import { GROUPS, type GroupDefinition, type GroupName } from './groups.ts';
import { type Headline, headlineOf } from './headline.ts';
import { type RecoveryAnswer, recoveryAnswerOf } from './recovery-answer.ts';
import { type ScoredRun, scoredRunsOf } from './scored-run.ts';
import { objectionInWords } from './test-objections.ts';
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
  readonly subject: SubjectWords;
  readonly headline: Headline;
  /**
   * Sentences below the headline, on what these runs cannot show. `witness` is about what the test
   * could not observe of an application, and `questions` about what was not tested. In `test`,
   * `questions` also says what fails it, and what it tried.
   */
  readonly scope: { readonly witness: readonly string[]; readonly questions: readonly string[] };
  /** The answer to each question. Empty unless all runs test one custom lock. */
  readonly answers: readonly Answer[];
  /**
   * A row for each situation that applies to the subject, also if it has no result. A situation has
   * a row for each role, if there are roles.
   */
  readonly situations: readonly Answer[];
  /**
   * The rows to show, which in `test` are only those with a result. Empty for a single scenario,
   * where `scope` says enough.
   */
  readonly table: readonly Answer[];
  /** Whether each instance works again after a failover. Its rows are the last in `table`. */
  readonly recovery?: RecoveryAnswer | undefined;
  /** Absent unless all runs are of one lock. */
  readonly lock?: { readonly name: string; readonly shortName: string; readonly isCustom: boolean };
  /** Such as `one Redis and Sentinel`, or `PostgreSQL and Redis`. Empty for logs. */
  readonly servers: string;
  /** Only groups that have runs. */
  readonly groups: readonly Group[];
  /**
   * The groups without the runs that prove a finding of `test`, since reports list those with their
   * finding.
   */
  readonly remainingGroups: readonly Group[];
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
  subject: SubjectWords,
): Group => {
  const sorted = members.toSorted(worstFirst);
  const entries = definition.listsMistakes ? entriesByMistake(sorted) : [{ runs: sorted }];
  const runs = entries.flatMap((entry) => entry.runs);
  // If the user gave invariants for their data, only a broken invariant calls for a remedy.
  const advice = test?.data && name === 'limits' ? undefined : definition.advice?.(runs);
  const texts = {
    title: (test && definition.titleInTest) ?? definition.title(runs),
    ...(meaning && { meaning: meaning(subject) }),
    ...(advice !== undefined && { advice }),
  };
  // `test` lets missing precautions and ignored bugs pass, so their groups need no action.
  const passesInTest = test !== undefined && runs.every(({ status }) => status === 'passed');
  return {
    name,
    label,
    colour: passesInTest && colour === 'red' ? 'yellow' : colour,
    needsAction: needsAction && !passesInTest,
    ...texts,
    entries,
    runs,
  };
};

/** Warns that a single run tests at most one situation. */
const singleRunWarning = (answers: readonly Answer[], [run]: readonly RunResult[]): string => {
  // The replay of a bug in the data has no other check, and `run` has no scenarios to add to it.
  if (run?.checks.length === 1 && run.checks[0]?.name === 'data') {
    return 'This run has repeated a single trial. For the full answer, run your `test` command again.';
  }
  if (run?.recovery) {
    return 'This run has played one kind of failover. For the full answer, run your `test` command again.';
  }
  const tested = answers.find(({ outcome }) => outcome !== 'not-tested');
  const all = plural(answers.length, 'situation');
  const scope = tested
    ? `This run tests only 1 of ${all}: what happens if ${tested.question}`
    : `This run tests none of the ${all}, such as what happens if ${answers[0]?.question}`;
  return `${scope}. Run all scenarios for the full answer.`;
};

const PLAY_RECOVERY =
  'To learn whether each instance works again after every kind of failover, run `npx redlock-chaos test --only failover,recovery` with the same options.';

/** The scenario `failover` plays one kind, and asks only about the lock and the jobs. */
const recoveryOfferOf = (results: readonly RunResult[]): string[] =>
  results.length > 0 && results.every((run) => run.scenario === 'failover' && isCustomLock(run))
    ? [PLAY_RECOVERY]
    : [];

/**
 * The sentences below the headline of `test`: what fails it, what it tried, and what it left out.
 */
const notesOfTest = (test: TestVerdict): string[] => [
  ...test.objections.map(objectionInWords),
  ...test.sweep,
  ...test.method,
  ...test.replicas,
  ...test.untested.map((gap) => `Not tested: ${gap}.`),
];

/** The lock that all runs tested. Undefined for several locks, and for logs. */
const onlyLockOf = (results: readonly RunResult[]): Scorecard['lock'] => {
  const [first] = results;
  if (!first || first.lock === '' || results.some(({ lock }) => lock !== first.lock)) {
    return undefined;
  }
  return { name: first.lock, shortName: shortLockName(first.lock), isCustom: isCustomLock(first) };
};

/**
 * The table of `test` leaves out the untested rows, which its notes name. It also leaves out a pass
 * of "other scenarios", which is no situation, so that the rows agree with the headline's count.
 */
const tableOf = (
  { withoutFault, others, recovery }: ReturnType<typeof answersOf> & Pick<Scorecard, 'recovery'>,
  situations: readonly Answer[],
  isTest: boolean,
): Answer[] => {
  const showsOthers = others && !(isTest && others.outcome === 'survives');
  return [withoutFault ?? [], situations, showsOthers ? others : []]
    .flat()
    .filter(({ outcome }) => !isTest || outcome !== 'not-tested')
    .concat(recovery?.rows ?? []);
};

/**
 * A situation that does not usually apply is still listed if the user has chosen it. So is the
 * failover on servers that have one.
 */
const inapplicableTo = ({ inapplicable }: SubjectWords, facts: TestFacts | undefined) => {
  const hasFailovers = facts?.recovery?.planned
    .map(failoverCaseOf)
    .some(({ failover, server }) => !isInterruption(failover) && server === undefined);
  const listed = [...(facts?.only ?? []), ...(hasFailovers ? ['failover'] : [])];
  return { inapplicable: inapplicable.filter((id) => !listed.includes(id)) };
};

export const scorecardOf = (commandRuns: Omit<Runs, 'version'>): Scorecard => {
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
        only: testFacts?.only,
        skippedSituations: testFacts?.skippedSituations,
      })
    : { answers: [] };
  const { answers, race } = rows;
  const subject = wordsOfRuns(results);
  const recovery = recoveryAnswerOf(runs, testFacts?.recovery);
  const applicable = applicableAmong(answers, inapplicableTo(subject, testFacts));
  const situations = [...(race ? [race] : []), ...rowsOfAnswers(applicable)];
  const counts = {
    all: applicable.length,
    untested: applicable.filter(({ outcome }) => outcome === 'not-tested').length,
  };
  const isSingleRun = runs.length + skipped.length === 1;
  const isOneScenario = scenariosOf(runs).length + skipped.length === 1;
  const isLonePass =
    answers.length > 0 &&
    isSingleRun &&
    !isRepeat &&
    runs.every(({ status }) => status === 'passed');
  const notesOfRun = [
    ...(isLonePass ? [singleRunWarning(applicable, results)] : []),
    ...recoveryOfferOf(results),
  ];
  const test =
    testFacts &&
    testVerdictOf({
      facts: testFacts,
      runs,
      answers: answers.concat(recovery ?? []),
      recovery,
      situations,
      subject,
      isIncomplete,
      failureCode: commandRuns.failureCode,
      isPart: shard !== undefined,
    });
  const groupsOf = (isShown: (run: ScoredRun) => boolean): Group[] =>
    GROUPS.flatMap((definition) => {
      const shown = inGroup(definition.name).filter(isShown);
      return shown.length > 0 ? groupOf(definition, shown, testFacts, subject) : [];
    });
  return {
    subject,
    ...(test && { test }),
    headline:
      test?.headline ??
      headlineOf(
        { runs, inGroup, isIncomplete, isRepeat, situations: counts, subject },
        isSingleRun,
      ),
    scope: {
      // Only an application's run has a `witness`. Those runs are left out for `test`, whose own
      // notes say what it could not observe.
      witness: witnessInWords(testFacts ? results.filter(({ witness }) => !witness) : results),
      questions: test ? notesOfTest(test) : notesOfRun,
    },
    answers,
    situations,
    table:
      isOneScenario && !test ? [] : tableOf({ ...rows, recovery }, situations, test !== undefined),
    recovery,
    ...(lock && { lock }),
    servers: allServersInWords(results),
    groups: groupsOf(() => true),
    remainingGroups: groupsOf(({ result }) => !isListedIn(test?.findings, result)),
    skipped,
    ...(failure !== undefined && { failure }),
  };
};

/** The row "the servers fail over", which is about a replica that lags. */
export const failoverRowOf = ({ situations }: Scorecard): Answer | undefined =>
  situations.find((row) => 'id' in row && row.id === 'failover');

/** Such as `Your service (python shop.py) on PostgreSQL`. It is not escaped. */
export const testedInWords = ({ subject, lock, servers }: Scorecard): string =>
  `Your ${subject.noun} (${lock?.shortName}) on ${servers}`;

/** A run's name: `failover`, or `failover on redlock` if the scorecard has several locks. */
export const nameOn = (
  card: Scorecard,
  { lock, trial, ...run }: Pick<RunResult, 'scenario' | 'asked' | 'subject' | 'lock' | 'trial'>,
): string => {
  if (run.scenario === '') return 'logs';
  const lockSuffix = lock === card.lock?.name ? '' : ` on ${lock}`;
  const trialSuffix = trial === undefined ? '' : `, trial ${trial}`;
  return `${runNameOf(run)}${lockSuffix}${trialSuffix}`;
};
