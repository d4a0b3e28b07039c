/**
 * `--threshold` sets a limit on a measurement, such as the longest wait for the lock. If no run of
 * the command could measure that, the limit must not look as if it was met. `run` and `merge` check
 * this at their end.
 */

import { measuredBy } from '../../judge/checkers/availability/thresholds.ts';
import { EXIT } from '../../model/errors.ts';
import type { Shard } from '../../model/shard.ts';
import { parseThreshold } from '../../model/threshold.ts';
import type { RunResult } from '../../model/verdict.ts';

/**
 * Prints each limit that no run could measure.
 * @returns the exit code for that, or an empty list if all were measured
 */
export const unmeasuredLimits = (
  limits: readonly string[],
  runs: readonly RunResult[],
  say: (line: string) => void,
): number[] => {
  if (runs.length === 0) return [];
  const unmeasured = limits.filter((text) => {
    const { metric } = parseThreshold(text);
    return runs.every(({ checks }) => measuredBy(metric, checks) === undefined);
  });
  for (const text of unmeasured) {
    say(
      `--threshold "${text}": no run could measure this, so it is neither met nor missed. Leave it out, or add a scenario that can.`,
    );
  }
  return unmeasured.length > 0 ? [EXIT.inconclusive] : [];
};

/** The limits of `--threshold`, from the options that `run --shard` has stored. */
export const limitsIn = ({ threshold }: Shard['options']): readonly string[] =>
  threshold === undefined ? [] : JSON.parse(threshold);
