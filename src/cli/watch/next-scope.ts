/** Decides what the next round of `run --watch` runs: everything, or only what failed. */
import { EXIT } from '../../model/errors.ts';

/** `failed`: only what did not come out as expected. */
export type RerunScope = 'all' | 'failed';

interface Round {
  readonly scope: RerunScope;
  readonly exitCode: number;
  readonly runs: readonly { readonly passed: boolean }[];
}

export interface NextRound {
  readonly scope: RerunScope;
  /** Whether the round starts without waiting for a file to change. */
  readonly atOnce: boolean;
}

/** After failures, only the failed runs are repeated. Once they pass, everything is run at once. */
export const nextScope = ({ scope, exitCode, runs }: Round): NextRound => {
  const hasVerdict = [EXIT.asExpected, EXIT.violated, EXIT.unavailable, EXIT.inconclusive].some(
    (code) => code === exitCode,
  );
  const failedCount = runs.filter(({ passed }) => !passed).length;
  if (!hasVerdict) {
    // A round of failed runs ends with a usage error if it finds nothing to repeat. That happens
    // when a change interrupted a round that had already passed, and was only writing its reports.
    const foundNothingToRepeat = scope === 'failed' && exitCode === EXIT.usage;
    return { scope: 'all', atOnce: foundNothingToRepeat };
  }
  if (failedCount === 0) return { scope: 'all', atOnce: scope === 'failed' };
  // If every run of a full round failed, repeating the failed ones is a full round too.
  const hasEverythingFailed = scope === 'all' && failedCount === runs.length;
  return { scope: hasEverythingFailed ? 'all' : 'failed', atOnce: false };
};
