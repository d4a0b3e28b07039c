/**
 * Adds to a run's result what reports need in order to list it: the word for its verdict, a colour,
 * whether it passes, and the reason in a sentence.
 *
 * The two commands judge differently. In `run`, a run passes if it came out as its scenario
 * expects. In `test`, the class of its failure decides: a bug fails, while a limit and a missing
 * precaution pass.
 */

import { basename } from 'node:path';
import { type FailureClass, isUnprovedOverlap } from '../../judge/verdict/failure-class.ts';
import { type Mistake, mistakesOf } from '../../judge/verdict/mistakes.ts';
import { isJobTrial } from '../../model/job-trials.ts';
import { plural } from '../../model/phrases.ts';
import { wordsOfRuns } from '../../model/subject.ts';
import type { TestFacts } from '../../model/test-facts.ts';
import { caveatsIn, type RunResult } from '../../model/verdict.ts';
import { limitInWords, limitsInWords } from '../outcome/limits.ts';
import { mistakeInWords } from '../outcome/mistake-in-words.ts';
import { openFindingOf } from '../outcome/open-finding.ts';
import { reasonOf } from '../outcome/run-in-words.ts';
import { type TestStatus, testStatusOf } from '../outcome/test-status.ts';
import {
  type Colour,
  classOf,
  colourOf,
  hitsLimit,
  type VerdictWord,
  verdictWord,
} from '../outcome/verdict-in-words.ts';
import type { Runs } from '../report.ts';
import { dataSurvives, isHarmless } from './data-answers.ts';

export const CLASS_LABELS: Readonly<Record<FailureClass, string>> = {
  bug: 'bug',
  'cause-unknown': 'cause unknown',
  'too-slow': 'too slow',
  precaution: 'missing precaution',
  limit: 'limit',
};

/**
 * How `test` labels a run that passed. It does not say that the lock "survives", because a scenario
 * with a mild fault can pass while its situation remains untested.
 */
export const PASS_LABELS = { SAFE: 'passed', 'DATA SAFE': 'the data survives' } as const;

export const ACCEPTED_BUG = 'bug, accepted';

export interface ScoredRun {
  readonly result: RunResult;
  /** Its position among the runs of the command. */
  readonly index: number;
  readonly word: VerdictWord;
  /**
   * The text in its row: `word`, or in `test` the class of its failure, as in the "What if" table.
   */
  readonly label: string;
  /** Set if `--ignore` names all of its bugs, or the baseline accepts its finding. */
  readonly isIgnored?: true;
  /** Absent unless a custom lock failed. The failure may be accepted or expected. */
  readonly failureClass?: FailureClass;
  /** A limit or a missing precaution is never red. */
  readonly colour: Colour;
  readonly status: TestStatus;
  readonly why: string;
  readonly mistakes: readonly Mistake[];
}

/** For a run that passed: says how much the lock was exercised. */
const coverageInWords = (result: RunResult): string => {
  const { checks, outcome } = result;
  const coverage = checks.find(({ name }) => name === 'coverage');
  if (!coverage) return outcome[0] ?? '';
  const { grants = 0, attempts, contended = 0 } = coverage.values;
  const taken = `${wordsOfRuns([result]).hasLock ? 'The lock was taken' : 'The work ran'} ${plural(Number(grants), 'time')}`;
  // A program with work of its own does not log when it asks for the lock.
  if (attempts === null) return `${taken}, and every check passed.`;
  return `${taken}, and requested ${plural(Number(contended), 'time')} while it was held.`;
};

/**
 * The reason for the verdict, in one sentence. `failure` is an error of the test's own
 * infrastructure. It is the reason unless the lock was unexpectedly violated, which matters more.
 */
const whyOf = (result: RunResult, word: VerdictWord): string => {
  const { verdict, asExpected, inShort, failure } = result;
  if (asExpected && failure !== undefined) return failure;
  if (word === 'DATA SAFE') return 'Two holders overlapped, and no update was lost.';
  if (verdict === 'violated') return inShort ?? reasonOf(result);
  if (failure !== undefined) return failure;
  // A run that proved nothing may still have seen a sign of a bug, such as a lost lock.
  if (verdict === 'inconclusive') return openFindingOf(result) ?? reasonOf(result);
  if (verdict === 'unavailable' && result.expected === 'unavailable') {
    return 'The lock stopped granting, as expected, and stayed safe.';
  }
  return verdict === 'holds' && asExpected
    ? (caveatsIn(result.checks)[0]?.text ?? coverageInWords(result))
    : reasonOf(result);
};

/**
 * For formats that list runs without groups: the run's bugs, its missing precaution, or the limit
 * that it hit.
 */
export const classInWords = (result: RunResult, mistakes: readonly Mistake[]): string[] =>
  hitsLimit(result)
    ? [`${limitsInWords([result])}: ${result.scenario}. ${limitInWords(wordsOfRuns([result]))}`]
    : mistakes.flatMap(mistakeInWords);

export const scoredRun = (result: RunResult, index: number): ScoredRun => {
  const word = verdictWord(result);
  const mistakes = word === 'TOO SLOW' ? [] : mistakesOf(result);
  const why = mistakes[0]?.text ?? whyOf(result, word);
  const failureClass = classOf(result);
  return {
    result,
    index,
    word,
    label: word,
    ...(failureClass && { failureClass }),
    colour: colourOf(result),
    status: testStatusOf(result),
    why: result.accepted === undefined ? why : `${result.accepted}. ${why}`,
    mistakes,
  };
};

/**
 * Whether a run passes in `test`, which goes by the class of a failure, and not by what the
 * scenario tolerates. An unmet `--require` does not fail a scenario; it fails the test separately.
 */
export const statusInTest = (
  { failureClass, mistakes, status, result }: ScoredRun,
  { ignored, required }: Pick<TestFacts, 'ignored'> & Partial<Pick<TestFacts, 'required'>>,
): TestStatus => {
  if (!failureClass || result.accepted !== undefined) return status;
  // The user must mend this precaution, so the answer shows its proof and its advice.
  if (result.recovery?.outcome === 'unprepared' && required?.includes('recovery')) return 'failed';
  const isIgnored =
    failureClass === 'bug' &&
    mistakes.length > 0 &&
    mistakes.every(({ name }) => ignored.includes(name));
  const provesNoBug =
    failureClass === 'limit' || failureClass === 'precaution' || isUnprovedOverlap(result);
  return provesNoBug || isIgnored ? 'passed' : 'failed';
};

export const labelInTest = ({ failureClass, word }: ScoredRun): string => {
  if (failureClass) return CLASS_LABELS[failureClass];
  return word === 'SAFE' || word === 'DATA SAFE' ? PASS_LABELS[word] : word.toLowerCase();
};

const rescoreForTest = (run: ScoredRun, test: TestFacts): ScoredRun => {
  const { result, index } = run;
  if (isHarmless(result, test.data)) {
    return {
      result,
      index,
      word: 'DATA SAFE',
      label: PASS_LABELS['DATA SAFE'],
      colour: 'green',
      status: 'passed',
      mistakes: [],
      why: 'Two holders overlapped, and the invariant holds under this fault.',
    };
  }
  const isInBaseline = test.data?.occurrences?.some(
    ({ folder, accepted }) => accepted !== undefined && folder === basename(result.folder),
  );
  if (isInBaseline)
    return { ...run, status: 'passed', label: ACCEPTED_BUG, colour: 'yellow', isIgnored: true };
  // A run may be inconclusive because a steady load used up the data, such as a stock of tickets,
  // and left the lock nothing to do. It still passes if the invariants were checked under the same
  // fault, and held.
  const isAnsweredByData =
    result.verdict === 'inconclusive' &&
    result.failure === undefined &&
    dataSurvives(test.data, result.asked?.question);
  // An unfinished failover keeps the test from passing only if the user has named `recovery`, and
  // an objection says so then.
  const isUnfinishedRecovery = result.recovery !== undefined && run.failureClass === undefined;
  // Likewise, a job trial without an answer fails only a `--require` for its situation.
  const isOpenJobTrial = isJobTrial(result.scenario) && run.failureClass === undefined;
  const isExcused = isAnsweredByData || isUnfinishedRecovery || isOpenJobTrial;
  const status = isExcused ? 'passed' : statusInTest(run, test);
  // A bug that the user has not accepted can have passed only through `--ignore`.
  const isIgnored =
    run.failureClass === 'bug' && status === 'passed' && result.accepted === undefined;
  return {
    ...run,
    status,
    label: labelInTest(run),
    ...(isUnprovedOverlap(result) && { colour: 'yellow' }),
    ...(isIgnored && { isIgnored, colour: 'yellow' }),
  };
};

export const scoredRunsOf = ({ runs, test }: Pick<Runs, 'runs' | 'test'>): ScoredRun[] =>
  runs.map(scoredRun).map((run) => (test ? rescoreForTest(run, test) : run));
