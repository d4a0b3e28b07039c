/** Ends a batch when its history shows a new bug, so that the user learns of it soon, and time is left to confirm it. */

import { checkHistory } from '../../../judge/check-history.ts';
import { clockFrom, type Nanos, nanos, newOrigin } from '../../../model/time.ts';
import { judgedOutcome } from '../../conductor/outcome.ts';
import type { RunFindings } from '../cause.ts';
import type { StoryRun } from '../story-runner.ts';
import type { Batch } from './batch.ts';
import type { PlannedTrial } from './plan-trials.ts';

const SHORTEST_INTERVAL: Nanos = nanos(4_000);

export const claimUntilFind = <Trial extends PlannedTrial>(
  batch: Batch<Trial>,
  hasFind: (soFar: RunFindings) => boolean,
): NonNullable<StoryRun['isWanted']> => {
  const { now } = clockFrom(newOrigin());
  let nextCheck = SHORTEST_INTERVAL;
  return async (step, history) => {
    if (now() >= nextCheck && batch.planned.some((trial) => trial.name === step && batch.canTake(trial))) {
      // Each check reads the whole history.
      nextCheck = now() + Math.max(SHORTEST_INTERVAL, now() / 4);
      if (hasFind(judgedOutcome(await checkHistory(history)))) batch.close();
    }
    return batch.claim(step);
  };
};
