/**
 * Maps a run to the three outcomes that CI systems know. It passes if it came out as expected, even
 * if that was an expected violation. It fails if the lock was unexpectedly unsafe or unavailable.
 * Anything else, such as a run that proved nothing, is an error.
 */
import { EXIT } from '../../model/errors.ts';
import type { RunResult } from '../../model/verdict.ts';

export type TestStatus = 'passed' | 'failed' | 'error';

export const testStatusOf = ({ asExpected, exitCode }: RunResult): TestStatus => {
  // A run that came out as expected still has an error's exit code if its clean-up failed.
  if (asExpected && exitCode === EXIT.asExpected) return 'passed';
  return exitCode === EXIT.violated || exitCode === EXIT.unavailable ? 'failed' : 'error';
};
