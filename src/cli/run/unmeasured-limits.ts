/**
 * `--threshold` sets a limit on a measurement, such as the longest wait for the lock. If no run of
 * the command could measure that, the limit must not look as if it was met. `run` and `merge` check
 * this at their end.
 */

import { measuredBy } from '../../judge/checkers/availability/thresholds.ts';
import type { Shard } from '../../model/shard.ts';
import { parseThreshold } from '../../model/threshold.ts';
import type { RunResult } from '../../model/verdict.ts';

export const unmeasuredLimits = (limits: readonly string[], runs: readonly RunResult[]): string[] =>
  limits.filter((text) => {
    const { metric } = parseThreshold(text);
    return runs.length > 0 && runs.every(({ checks }) => measuredBy(metric, checks) === undefined);
  });

/** The limits of `--threshold`, from the options that `run --shard` has stored. */
export const limitsIn = ({ threshold }: Shard['options']): readonly string[] =>
  threshold === undefined ? [] : JSON.parse(threshold);
