/**
 * Work that fails without any fault may only lack an address that the test has refused, or have met
 * a limit of the copy. That is no finding, so the command ends with the option that would help.
 */

import { BypassError, EXIT, RedlockChaosError } from '../../model/errors.ts';
import { isFaultless, type Story } from '../../model/scenario.ts';
import type { RunResult } from '../../model/verdict.ts';
import type { CommandGuard } from '../../testbed/guard/command-guard.ts';
import { StoppedWorkError } from '../../workloads/application/preflight/stopped-preflight.ts';

/** The error with which a command is to end in place of this one. */
export const withRefusals = (error: unknown, guard: CommandGuard): unknown => {
  if (!(error instanceof RedlockChaosError) || error instanceof BypassError) return error;
  const isOfProgram = error.exitCode === EXIT.usage || error instanceof StoppedWorkError;
  return (isOfProgram && guard.explaining(error)) || error;
};

/** @returns whether the run has ended the command */
export const endsAfterRefusals = (
  result: RunResult,
  story: Story,
  guard: CommandGuard,
): boolean => {
  const hasFailed = result.exitCode === EXIT.violated || result.exitCode === EXIT.unavailable;
  const sentence = `the work has failed without any fault: ${result.outcome.join(' ')}`;
  const error = hasFailed && isFaultless(story) && guard.explaining({ sentence, choices: [] });
  if (error) guard.endCommand(error);
  return Boolean(error);
};
