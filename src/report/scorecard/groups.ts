/**
 * The table of groups into which the scorecard sorts runs, such as "Bugs in your lock" or "Safe".
 * Every report format shows the same groups in the same order.
 */

import {
  type FailureClass,
  hasFailed,
  isUnprovedOverlap,
} from '../../judge/verdict/failure-class.ts';
import { duration } from '../../model/phrases.ts';
import { type SubjectWords, wordsOfRuns } from '../../model/subject.ts';
import { fencingAdvice } from '../outcome/fencing-advice.ts';
import {
  CAUSE_UNKNOWN_IN_WORDS,
  isCustomLock,
  limitInWords,
  limitsInWords,
} from '../outcome/limits.ts';
import {
  type Colour,
  isToleratedMistake,
  KNOWN_UNSAFE_IN_WORDS,
  type VerdictWord,
} from '../outcome/verdict-in-words.ts';
import { isApplicationBug } from './data-answers.ts';
import type { ScoredRun } from './scored-run.ts';

export type GroupName =
  | 'bugs'
  | 'cause-unknown'
  | 'precautions'
  | 'slow'
  | 'unexpected'
  | 'unproved'
  | 'undecided'
  | 'limits'
  | 'known'
  | 'accepted'
  | 'data-safe'
  | 'unavailable'
  | 'safe';

export interface GroupDefinition {
  readonly name: GroupName;
  readonly title: (runs: readonly ScoredRun[]) => string;
  /** Replaces the title in the report of the command `test`. */
  readonly titleInTest?: string;
  /** The words after a count of runs, as in `2 with a bug`. */
  readonly label: string;
  readonly colour: Colour;
  /**
   * Whether the reader has to act. Short reports explain each run of such a group, and only name
   * the runs of the others.
   */
  readonly needsAction: boolean;
  /** Whether runs that show the same mistake share one entry, with advice on what to change. */
  readonly listsMistakes?: true;
  /** An explanation for a title that readers might misunderstand. */
  readonly meaning?: (subject: SubjectWords) => string;
  /** A remark or advice on the group as a whole. */
  readonly advice?: (runs: readonly ScoredRun[]) => string | undefined;
  /** Whether the run belongs here, unless an earlier group has taken it. */
  readonly fits: (run: ScoredRun) => boolean;
}

/**
 * Matches runs that failed with this class, in one of three ways: the scenario did not expect the
 * failure, it tolerates the failure although that is a mistake, or the rules of `test` fail the run
 * (`status`).
 */
const failedAs =
  (failureClass: FailureClass) =>
  (run: ScoredRun): boolean =>
    (hasFailed(run.result) || isToleratedMistake(run.result) || run.status === 'failed') &&
    run.failureClass === failureClass;

/** Matches runs that do not fail the command, and whose verdict is printed as `word`. */
const passedAs =
  (word: VerdictWord) =>
  (run: ScoredRun): boolean =>
    run.status === 'passed' && run.word === word;

/** Only for runs with two holders: a fencing token does not help where nobody gets the lock. */
const adviceOnLimits = (runs: readonly ScoredRun[]): string | undefined =>
  fencingAdvice(runs.filter(({ word }) => word === 'NOT SAFE').map(({ result }) => result));

/** Says how close an application came to outlasting its lease, in the runs without faults. */
const longestHoldInWords = (runs: readonly ScoredRun[]): string | undefined => {
  const figures = runs.flatMap(({ result: { checks } }) => {
    const { longestHoldMillis: hold, leaseMillis: lease } =
      checks.find(({ name }) => name === 'coverage')?.values ?? {};
    return typeof hold === 'number' && typeof lease === 'number' ? [{ hold, lease }] : [];
  });
  const [longest] = figures.toSorted(
    (first, second) => second.hold / second.lease - first.hold / first.lease,
  );
  return (
    longest &&
    `Without faults, the longest hold took ${duration(longest.hold)} of its lease of ${duration(longest.lease)}. If your program takes its lease from LOCK_TTL_MS, the test has chosen that length, and uses others in other runs.`
  );
};

/**
 * The noun for what has these bugs, such as `lock` or `service`. A bug in the data or the jobs is
 * blamed on the application, because its lock may be correct.
 */
export const culpritOf = (runs: readonly Pick<ScoredRun, 'result' | 'mistakes'>[]): string => {
  const { noun, judged } = wordsOfRuns(runs.map(({ result }) => result));
  return runs.some(({ mistakes }) => mistakes.some(isApplicationBug)) ? noun : judged;
};

/**
 * In the order of a report. A run belongs to the first group that fits, and the last one takes the
 * rest.
 */
export const GROUPS: readonly GroupDefinition[] = [
  {
    name: 'bugs',
    title: (runs) => `Bugs in your ${culpritOf(runs)}`,
    label: 'with a bug',
    colour: 'red',
    needsAction: true,
    listsMistakes: true,
    fits: failedAs('bug'),
  },
  {
    name: 'cause-unknown',
    title: (runs) =>
      runs.every(({ status, result }) => status === 'passed' && isUnprovedOverlap(result))
        ? 'Overlaps that prove no bug'
        : 'Failed, cause unknown',
    label: 'of unknown cause',
    colour: 'red',
    needsAction: true,
    listsMistakes: true,
    meaning: () => CAUSE_UNKNOWN_IN_WORDS,
    fits: failedAs('cause-unknown'),
  },
  {
    name: 'precautions',
    title: () => 'Missing precautions',
    label: 'with a missing precaution',
    colour: 'yellow',
    needsAction: true,
    listsMistakes: true,
    fits: failedAs('precaution'),
  },
  {
    name: 'unexpected',
    title: () => 'Unexpected failures',
    label: 'failed',
    colour: 'red',
    needsAction: true,
    // Only the failures of a custom lock have a class. This group is for built-in locks and logs.
    fits: (run) => hasFailed(run.result) && !isCustomLock(run.result) && run.word !== 'TOO SLOW',
  },
  {
    name: 'slow',
    title: () => 'Too slow',
    label: 'too slow',
    colour: 'yellow',
    needsAction: true,
    fits: (run) => hasFailed(run.result) && run.word === 'TOO SLOW',
  },
  {
    name: 'unproved',
    title: () => 'Runs without a result',
    label: 'without an answer',
    colour: 'yellow',
    needsAction: true,
    fits: (run) => !hasFailed(run.result) && run.status !== 'passed',
  },
  {
    name: 'limits',
    title: (runs) => limitsInWords(runs.map(({ result }) => result)),
    label: 'at a limit',
    colour: 'yellow',
    needsAction: false,
    meaning: limitInWords,
    advice: adviceOnLimits,
    fits: failedAs('limit'),
  },
  {
    name: 'undecided',
    title: () => 'Answered by the data alone',
    label: 'answered by the data',
    colour: 'yellow',
    needsAction: false,
    // A run that proved nothing passes in `test` if the user's data survived the same fault.
    fits: passedAs('INCONCLUSIVE'),
  },
  {
    name: 'known',
    title: () => 'Known unsafe',
    label: 'known unsafe',
    meaning: () => KNOWN_UNSAFE_IN_WORDS,
    colour: 'yellow',
    needsAction: false,
    fits: passedAs('KNOWN UNSAFE'),
  },
  {
    name: 'accepted',
    title: () => 'Accepted',
    label: 'accepted',
    colour: 'green',
    needsAction: false,
    fits: passedAs('ACCEPTED'),
  },
  {
    name: 'unavailable',
    title: () => 'Unavailable, as expected',
    label: 'unavailable as expected',
    colour: 'green',
    needsAction: false,
    fits: ({ result }) => result.verdict === 'unavailable',
  },
  {
    name: 'data-safe',
    title: () => 'Data safe',
    titleInTest: 'Overlaps that the data survives',
    label: 'data safe',
    colour: 'green',
    needsAction: false,
    fits: passedAs('DATA SAFE'),
  },
  {
    name: 'safe',
    title: () => 'Safe',
    titleInTest: 'Passed',
    label: 'safe',
    colour: 'green',
    needsAction: false,
    advice: longestHoldInWords,
    fits: () => true,
  },
];
