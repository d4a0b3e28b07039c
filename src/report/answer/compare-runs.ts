/**
 * Compares two sets of runs for `redlock-chaos diff`. Runs are matched by scenario and lock, and
 * each pair whose outcome changed is reported as worse, better, new or gone. If a scenario was
 * repeated on a lock, the repetitions count as one.
 */

import { combineExitCodes } from '../../judge/verdict/exit-code.ts';
import { outcomesOf } from '../../judge/verdict/outcomes.ts';
import { EXIT } from '../../model/errors.ts';
import type { RunResult } from '../../model/verdict.ts';
import { isCustomLock } from '../outcome/limits.ts';
import { byScenarioAndLock } from '../outcome/trials.ts';
import { verdictWord } from '../outcome/verdict-in-words.ts';
import type { CommandRuns } from '../report.ts';
import { type Answer, answerOf, needsAction, problemsOfRun } from './answer.ts';

export type RunChangeKind = 'worse' | 'new' | 'gone' | 'better';

export interface RunChange {
  readonly kind: RunChangeKind;
  readonly scenario: string;
  readonly lock: string;
  /** The verdicts in a few words. Absent if that report has no such run. */
  readonly before?: string;
  readonly after?: string;
  /** Whether this change makes `diff` fail: something got worse, or a new run does not pass. */
  readonly counts: boolean;
}

/** All repetitions (`--trials`) of one scenario on one lock. */
interface CombinedTrials {
  readonly scenario: string;
  readonly lock: string;
  /** The index of the combined exit code in `CODES_BY_SEVERITY`. A higher rank is worse. */
  readonly rank: number;
  /** The names of the failures in trials that did not come out as expected. */
  readonly unexpected: readonly string[];
  /** The names of the failures in all trials, including expected and accepted ones. */
  readonly violations: readonly string[];
  readonly words: string;
}

/** Exit codes, from best to worst. */
const CODES_BY_SEVERITY: readonly number[] = [
  EXIT.asExpected,
  EXIT.unavailable,
  EXIT.inconclusive,
  EXIT.infrastructure,
  EXIT.usage,
  EXIT.violated,
];

/** What one run adds to its command. */
interface Outcome {
  readonly word: string;
  readonly exitCode: number;
  readonly unexpected: readonly string[];
  readonly violations: readonly string[];
}

/** A built-in lock is compared by its expectation, and the user's own code by its problems. */
const outcomeOf = (run: RunResult, answer: Answer): Outcome => {
  const word = verdictWord(run);
  if (!isCustomLock(run)) {
    const violations = outcomesOf(run);
    const unexpected = run.exitCode === EXIT.asExpected ? [] : violations;
    return { word, exitCode: run.exitCode, unexpected, violations };
  }
  const problems = problemsOfRun(answer, run).filter(({ state }) => state !== 'note');
  return {
    word,
    exitCode: combineExitCodes(problems.map(({ exitCode }) => exitCode)),
    unexpected: problems.filter(needsAction).map(({ id }) => id),
    violations: problems.map(({ id }) => id),
  };
};

const trialsInWords = (trials: readonly Outcome[], unexpected: readonly string[]): string => {
  const verdicts = [...new Set(trials.map(({ word }) => word))].join(' or ');
  const failed = trials.filter(({ exitCode }) => exitCode !== EXIT.asExpected).length;
  if (failed === 0) return `${verdicts}, as expected`;
  const failure = unexpected.length > 0 ? unexpected.join(' and ') : verdicts;
  return failed === trials.length ? failure : `${failure} in ${failed} of ${trials.length}`;
};

type Compared = Pick<CommandRuns, 'runs'> & Partial<CommandRuns>;

const combinedTrials = (results: Compared): Map<string, CombinedTrials> => {
  const answer = answerOf({ skipped: [], ...results });
  const combine = (runs: readonly [RunResult, ...RunResult[]]): CombinedTrials => {
    const [{ scenario, lock }] = runs;
    const trials = runs.map((run) => outcomeOf(run, answer));
    const unexpected = [...new Set(trials.flatMap((trial) => trial.unexpected))];
    return {
      scenario,
      lock,
      rank: CODES_BY_SEVERITY.indexOf(combineExitCodes(trials.map(({ exitCode }) => exitCode))),
      unexpected,
      violations: [...new Set(trials.flatMap(({ violations }) => violations))],
      words: trialsInWords(trials, unexpected),
    };
  };
  return new Map([...byScenarioAndLock(results.runs)].map(([key, runs]) => [key, combine(runs)]));
};

/**
 * Undefined if nothing changed. A different violation of the same rank is worse, because nobody has
 * accepted it. A lower rank is no improvement if all earlier violations remain, since they have
 * then merely been accepted.
 */
const worseOrBetter = (
  before: CombinedTrials,
  after: CombinedTrials,
): RunChangeKind | undefined => {
  const keepsAllViolations =
    before.violations.length > 0 &&
    before.violations.every((violation) => after.violations.includes(violation));
  if (after.rank < before.rank && keepsAllViolations) return undefined;
  if (after.rank !== before.rank) return after.rank > before.rank ? 'worse' : 'better';
  if (after.unexpected.some((violation) => !before.unexpected.includes(violation))) return 'worse';
  return after.unexpected.length < before.unexpected.length ? 'better' : undefined;
};

const changeKindOf = (
  before: CombinedTrials | undefined,
  after: CombinedTrials | undefined,
): RunChangeKind | undefined => {
  if (!after) return 'gone';
  return before ? worseOrBetter(before, after) : 'new';
};

const KIND_ORDER: readonly RunChangeKind[] = ['worse', 'new', 'gone', 'better'];

/** The changes that fail the comparison come first, by severity. The others follow by kind. */
export const compareRuns = (before: Compared, after: Compared): RunChange[] => {
  const oldTrials = combinedTrials(before);
  const newTrials = combinedTrials(after);
  const changes = [...new Set([...newTrials.keys(), ...oldTrials.keys()])].flatMap((key) => {
    const old = oldTrials.get(key);
    const current = newTrials.get(key);
    const kind = changeKindOf(old, current);
    const { scenario = '', lock = '', rank = 0 } = current ?? old ?? {};
    if (!kind) return [];
    // Rank 0 is a run that came out as expected.
    const counts = kind === 'worse' || (kind === 'new' && rank > 0);
    const change = {
      kind,
      scenario,
      lock,
      ...(old && { before: old.words }),
      ...(current && { after: current.words }),
      counts,
    };
    return [{ change, rank }];
  });
  return changes
    .toSorted((first, second) => {
      const failingFirst = Number(second.change.counts) - Number(first.change.counts);
      const worstFirst = second.rank - first.rank;
      const byKind = KIND_ORDER.indexOf(first.change.kind) - KIND_ORDER.indexOf(second.change.kind);
      return failingFirst || (first.change.counts ? worstFirst : byKind || worstFirst);
    })
    .map(({ change }) => change);
};
