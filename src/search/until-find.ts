/**
 * Ends a batch as soon as it has found a bug. The user then learns of the bug early, and time is
 * left to confirm it. A run is normally judged only at its end, so this judges its unfinished
 * history every few seconds, between two trials.
 */

import { checkHistory } from '../judge/check-history.ts';
import { clockFrom, millisToNanos, type Nanos, newOrigin } from '../model/time.ts';
import type { RunResult } from '../model/verdict.ts';
import { judgedOutcome } from '../run/conductor/outcome.ts';
import type { Batch } from './batch.ts';
import type { PlannedTrial } from './planned-trial.ts';
import type { StoryRun } from './story-runner.ts';

/** The fields of a result that are known before its run ends. */
export type RunFindings = Pick<RunResult, 'verdict' | 'mistakes' | 'checks' | 'failure'>;

const SHORTEST_INTERVAL: Nanos = millisToNanos(4_000);

const hasBreach = ({ checks }: RunFindings): boolean =>
  checks.some(({ findings }) => findings.some(({ breach }) => breach));

/**
 * Makes the function that a run asks before each step whether to play it. The function claims the
 * step's trial for the batch, unless `hasNewBug` says that the findings so far should end the
 * batch.
 */
export const claimUntilFind = <Trial extends PlannedTrial>(
  batch: Batch<Trial>,
  hasNewBug: (soFar: RunFindings) => boolean,
): NonNullable<StoryRun['isWanted']> => {
  const { now } = clockFrom(newOrigin()); // counts from this moment
  let nextCheck = SHORTEST_INTERVAL;
  return async (step, history) => {
    const nextTrial = batch.planned.find((trial) => trial.name === step && batch.canTake(trial));
    const endsSeries = nextTrial !== undefined && nextTrial.series !== batch.taken.at(-1)?.series;
    if (endsSeries || (nextTrial && now() >= nextCheck)) {
      // Each check reads the whole history, so checks get rarer as that grows.
      nextCheck = now() + Math.max(SHORTEST_INTERVAL, now() / 4);
      const soFar = judgedOutcome(await checkHistory(history));
      // Some series test a lock by its behaviour alone. A breach in such a series hides all other
      // breaches of the run from the verdict, even if it is a known or ignored bug. So the history
      // is checked after every series, and any breach then ends the batch.
      if (hasNewBug(soFar) || (endsSeries && hasBreach(soFar))) batch.close();
    }
    return batch.claim(step);
  };
};
