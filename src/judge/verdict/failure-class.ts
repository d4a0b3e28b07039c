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
 * - `too-slow`: the lock worked, but missed one of the user's thresholds.
 * - `precaution`: the lock lacks an optional safeguard, such as the renewal of its lease.
 * - `limit`: every correct lock of this kind fails in the same way.
 */
export const FAILURE_CLASSES = ['bug', 'cause-unknown', 'too-slow', 'precaution', 'limit'] as const;
export type FailureClass = (typeof FAILURE_CLASSES)[number];

/**
 * Whether the run failed unexpectedly. A violation is real even if an error cut the run short, but
 * a lock that was unavailable may be that error's doing. A run that lacks an expected violation is
 * inconclusive. So a failed run has a failure's exit code, unless an error's code takes precedence.
 */
export const hasFailed = ({ verdict, asExpected, exitCode }: RunResult): boolean => {
  if (asExpected) return false;
  if (verdict === 'violated') return exitCode !== EXIT.inconclusive;
  return verdict === 'unavailable' && exitCode === EXIT.unavailable;
};

/** The lock went on working, and only missed a threshold. */
export const isTooSlow = ({ verdict, checks }: RunResult): boolean => {
  const failed = checks.filter(({ findings }) => findings.some(({ counts }) => counts));
  return (
    verdict === 'unavailable' &&
    failed.length > 0 &&
    failed.every(({ name }) => name === 'thresholds')
  );
};

/**
 * Undefined if the lock did not fail. An expected violation also has a class. An expected outage
 * has one only if the user has accepted it, or if it shows a bug or a missing precaution.
 */
export const failureClassOf = (result: RunResult): FailureClass | undefined => {
  const { verdict, asExpected, accepted, mistakes, causeUnknown } = result;
  const [mistake] = mistakesOf(result);
  const isOutage =
    verdict === 'unavailable' &&
    (accepted !== undefined || mistake?.breach !== undefined || mistake?.kind === 'precaution');
  const failedAsExpected = asExpected && (verdict === 'violated' || isOutage);
  if (!hasFailed(result) && !failedAsExpected) return undefined;
  if (isTooSlow(result)) return 'too-slow';
  // An empty list of mistakes means that our own lock fails in the same way.
  if (mistakes?.length === 0 && !causeUnknown) return 'limit';
  if (mistake) return mistake.kind;
  return asExpected && accepted === undefined && !mistakes ? 'cause-unknown' : 'bug';
};
