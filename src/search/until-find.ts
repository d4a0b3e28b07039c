/**
 * Ends a batch when its history shows a new bug, so that the user learns of it soon, and time is
 * left to confirm it.
 */

import { checkHistory } from '../judge/check-history.ts';
import { clockFrom, type Nanos, nanos, newOrigin } from '../model/time.ts';
import type { RunResult } from '../model/verdict.ts';
import { judgedOutcome } from '../run/conductor/outcome.ts';
import type { Batch } from './batch.ts';
import type { PlannedTrial } from './planned-trial.ts';
import type { StoryRun } from './story-runner.ts';

/** The fields of a result that are known before its run ends. */
export type RunFindings = Pick<RunResult, 'verdict' | 'mistakes' | 'checks' | 'failure'>;

const SHORTEST_INTERVAL: Nanos = nanos(4_000);

const hasBreach = ({ checks }: RunFindings): boolean =>
  checks.some(({ findings }) => findings.some(({ breach }) => breach));

export const claimUntilFind = <Trial extends PlannedTrial>(
  batch: Batch<Trial>,
  hasFind: (soFar: RunFindings) => boolean,
): NonNullable<StoryRun['isWanted']> => {
  const { now } = clockFrom(newOrigin());
  let nextCheck = SHORTEST_INTERVAL;
  return async (step, history) => {
    const next = batch.planned.find((trial) => trial.name === step && batch.canTake(trial));
    const endsSeries = next !== undefined && next.series !== batch.taken.at(-1)?.series;
    if (endsSeries || (next && now() >= nextCheck)) {
      // Each check reads the whole history.
      nextCheck = now() + Math.max(SHORTEST_INTERVAL, now() / 4);
      const soFar = judgedOutcome(await checkHistory(history));
      // The judge lets the breach of a probe stand for all others of its run, even if it is known
      // or ignored.
      if (hasFind(soFar) || (endsSeries && hasBreach(soFar))) batch.close();
    }
    return batch.claim(step);
  };
};
