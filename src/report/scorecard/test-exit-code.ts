/** Computes the exit code of `test` from its runs and its objections. */

import { isBreakdown, isUnfit } from '../../judge/verdict/exit-code.ts';
import { EXIT } from '../../model/errors.ts';
import { checkOf, isSafetyCheck } from '../../model/failures.ts';
import type { ScoredRun } from './scored-run.ts';
import type { TestResults } from './test-results.ts';

/** If several exit codes apply, the first of these wins. */
const EXIT_CODE_PRIORITY = [
  EXIT.usage,
  EXIT.infrastructure,
  EXIT.violated,
  EXIT.unavailable,
  EXIT.inconclusive,
];

/**
 * Whether the run's failure is one of safety. The verdict `violated` is not enough for that: it may
 * come from an overlap that is a limit of every such lock, while its bugs only block the lock.
 */
const isUnsafe = ({ failureClass, result: { verdict, mistakes = [] } }: ScoredRun): boolean => {
  const onlyBlocks =
    failureClass === 'bug' &&
    mistakes.length > 0 &&
    !mistakes.some((name) => isSafetyCheck(checkOf(name)));
  return failureClass !== undefined && verdict === 'violated' && !onlyBlocks;
};

export const exitCodeOfFailures = (runs: readonly ScoredRun[]): number =>
  runs.some(isUnsafe) ? EXIT.violated : EXIT.unavailable;

const exitCodeOfRun = (run: ScoredRun): number => {
  if (run.status === 'passed') return EXIT.asExpected;
  if (run.failureClass) return exitCodeOfFailures([run]);
  const { exitCode } = run.result;
  return isBreakdown(exitCode) && !isUnfit(run.result) ? exitCode : EXIT.inconclusive;
};

export const exitCodeOfTest = (
  { runs, isIncomplete, failureCode = EXIT.infrastructure }: TestResults,
  objections: readonly { readonly exitCode: number }[],
): number => {
  if (isIncomplete) return failureCode;
  const codes = [...runs.map(exitCodeOfRun), ...objections.map(({ exitCode }) => exitCode)];
  return EXIT_CODE_PRIORITY.find((code) => codes.includes(code)) ?? EXIT.asExpected;
};
