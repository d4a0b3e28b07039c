/**
 * Combines the exit codes of several runs into the exit code of the command that made them, and
 * recognises the exit code of a run that is to be skipped.
 */

import { EXIT } from '../../model/errors.ts';
import type { RunResult } from '../../model/verdict.ts';

/** By priority: the command gets the first of these codes that any run has. */
const CODES_BY_PRIORITY: readonly number[] = [
  EXIT.sighup,
  EXIT.sigint,
  EXIT.sigterm,
  EXIT.violated,
  EXIT.usage,
  EXIT.infrastructure,
  EXIT.unavailable,
  EXIT.inconclusive,
];

export const combineExitCodes = (codes: readonly number[]): number =>
  CODES_BY_PRIORITY.find((code) => codes.includes(code)) ?? EXIT.asExpected;

/**
 * Whether the run found out that its scenario does not fit the lock, so that it is skipped. That
 * happens if an optional step of the scenario waited for an event that never came, or if a fault
 * had no target. The code that injects the faults then throws a UsageError, whose exit code the run
 * keeps.
 */
export const isUnfit = ({
  exitCode,
  programFailed,
}: Pick<RunResult, 'exitCode' | 'programFailed'>): boolean =>
  exitCode === EXIT.usage && !programFailed;

/** Whether the exit code is that of an error, and so is neither a verdict nor an interruption. */
export const isBreakdown = (exitCode: number): boolean =>
  exitCode === EXIT.infrastructure || exitCode === EXIT.usage;
