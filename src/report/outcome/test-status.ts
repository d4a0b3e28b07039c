/**
 * How a CI system counts a run. A run passes if it came out as expected; a run that proves nothing
 * is an error.
 */
import { EXIT } from '../../model/errors.ts';
import type { RunResult } from '../../model/verdict.ts';

export type TestStatus = 'passed' | 'failed' | 'error';

export const testStatusOf = ({ asExpected, exitCode }: RunResult): TestStatus => {
  if (asExpected && exitCode === EXIT.asExpected) return 'passed';
  return exitCode === EXIT.violated || exitCode === EXIT.unavailable ? 'failed' : 'error';
};
