/**
 * The class of a failed run. Every command and report takes it from here, whatever the run's exit
 * code.
 */
import { EXIT } from '../../model/errors.ts';
import type { RunResult } from '../../model/verdict.ts';
import { mistakesOf } from './mistakes.ts';

/** Whose fault a failure is, the worst first. */
export const FAILURE_CLASSES = ['bug', 'cause-unknown', 'too-slow', 'precaution', 'limit'] as const;
export type FailureClass = (typeof FAILURE_CLASSES)[number];

/**
 * A violation is real even in a run that an error cut short, but a standstill is not. A run that
 * lacks an expected violation proves nothing. So a failure always has the exit code of one, unless
 * an error has a code that comes first.
 */
export const hasFailed = ({ verdict, asExpected, exitCode }: RunResult): boolean =>
  !asExpected &&
  (verdict === 'violated'
    ? exitCode !== EXIT.inconclusive
    : verdict === 'unavailable' && exitCode === EXIT.unavailable);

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
 * Undefined if the lock did not fail. A standstill that the scenario expects is a failure only if
 * the lock broke a duty.
 */
export const failureClassOf = (result: RunResult): FailureClass | undefined => {
  const { verdict, asExpected, accepted, mistakes, causeUnknown } = result;
  const [mistake] = mistakesOf(result);
  const isOutage =
    verdict === 'unavailable' &&
    (accepted !== undefined || mistake?.breach !== undefined || mistake?.kind === 'precaution');
  if (!hasFailed(result) && !(asExpected && (verdict === 'violated' || isOutage))) return undefined;
  if (isTooSlow(result)) return 'too-slow';
  if (mistakes?.length === 0 && !causeUnknown) return 'limit';
  return (
    mistake?.kind ?? (asExpected && accepted === undefined && !mistakes ? 'cause-unknown' : 'bug')
  );
};
