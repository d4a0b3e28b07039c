/** The exit code of a command from those of its runs. */
import { EXIT } from '../../model/errors.ts';

/** By priority: the command gets the first of these codes that any run has. */
const ORDER: readonly number[] = [
  EXIT.sighup,
  EXIT.sigint,
  EXIT.sigterm,
  EXIT.violated,
  EXIT.usage,
  EXIT.infrastructure,
  EXIT.inconclusive,
  EXIT.unavailable,
];

export const combineExitCodes = (codes: readonly number[]): number =>
  ORDER.find((code) => codes.includes(code)) ?? EXIT.asExpected;

/**
 * Whether the run found out that its scenario does not fit the lock: the moment of a step with
 * `leftOut` did not come, or a fault had no target. The nemesis then throws a UsageError, and
 * `execute` keeps its exit code. Such a run is skipped.
 */
export const isUnfit = ({ exitCode }: { readonly exitCode: number }): boolean =>
  exitCode === EXIT.usage;
