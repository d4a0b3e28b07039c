/**
 * Decides whether a run has failed, and whose fault that is. Every command and report takes the
 * answer from here, whatever the run's exit code.
 */
import { EXIT } from '../../model/errors.ts';
import type { RunResult } from '../../model/verdict.ts';
import { mistakesOf } from './mistakes.ts';

/**
 * Whose fault a failure is, the worst first.
 * - `bug`: a mistake of the lock.
 * - `cause-unknown`: the lock failed, and the run does not prove why.
 * - `too-slow`: the lock worked, but missed one of the user's thresholds or limits.
 * - `precaution`: the lock lacks an optional safeguard, such as the renewal of its lease.
 * - `limit`: every correct lock of this kind fails in the same way.
 */
export const FAILURE_CLASSES = ['bug', 'cause-unknown', 'too-slow', 'precaution', 'limit'] as const;
export type FailureClass = (typeof FAILURE_CLASSES)[number];

/** Whether the run failed in a way that its scenario does not expect. */
export const hasFailed = ({ verdict, asExpected, exitCode }: RunResult): boolean => {
  if (asExpected) return false;
  // A violation is real even if an error cut the run short and set the exit code. The exception is
  // the exit code `inconclusive`, which here means that the violations were all allowed, and that a
  // required one is missing.
  if (verdict === 'violated') return exitCode !== EXIT.inconclusive;
  // With any other exit code, an error of the test may be what made the lock unavailable.
  return verdict === 'unavailable' && exitCode === EXIT.unavailable;
};

/** The lock went on working, and only missed a threshold. Or an instance missed its limit. */
export const isTooSlow = ({ verdict, checks, recovery }: RunResult): boolean => {
  if (recovery) return recovery.outcome === 'late';
  const failed = checks.filter(({ findings }) => findings.some(({ counts }) => counts));
  return (
    verdict === 'unavailable' &&
    failed.length > 0 &&
    failed.every(({ name }) => name === 'thresholds')
  );
};

/** Undefined if the lock did not fail. A failure that was expected has a class too. */
export const failureClassOf = (result: RunResult): FailureClass | undefined => {
  const { verdict, asExpected, causeUnknown } = result;
  const isAcceptedByUser = result.accepted !== undefined;
  // Undefined if there is no reference lock to compare with.
  const avoidableFailures = result.mistakes;
  const [mainMistake] = mistakesOf(result);

  // Many scenarios make every lock unavailable. So an expected outage is a failure only if the user
  // had to accept it, or if a breach or a missing precaution is behind it.
  const isNotableOutage =
    verdict === 'unavailable' &&
    (isAcceptedByUser || mainMistake?.breach !== undefined || mainMistake?.kind === 'precaution');
  const failedAsExpected = asExpected && (verdict === 'violated' || isNotableOutage);
  if (!hasFailed(result) && !failedAsExpected) return undefined;

  if (isTooSlow(result)) return 'too-slow';
  if (avoidableFailures?.length === 0 && !causeUnknown) return 'limit';
  if (mainMistake) return mainMistake.kind;
  // Without a reference lock to compare with, a failure that the scenario itself expects cannot be
  // called a bug.
  const isExpectedByScenario = asExpected && !isAcceptedByUser;
  return isExpectedByScenario && !avoidableFailures ? 'cause-unknown' : 'bug';
};
