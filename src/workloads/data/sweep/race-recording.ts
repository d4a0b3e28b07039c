/** The races of a recording's pairs of two different requests, which are found a few at a time. */

import type { SharedByRuns } from '../trials/round-starter.ts';
import type { DataSweep } from './data-sweep.ts';
import type { LiveRuns } from './live-runs.ts';

/** After this many failed runs, the report names the remaining pairs as unfinished. */
const MOST_FAILURES = 3;

export const hasPairsLeft = ({ recordings }: SharedByRuns): boolean =>
  (recordings?.search.counts.left ?? 0) > 0;

export const raceFurtherPairs = async (
  sweep: DataSweep,
  runs: LiveRuns,
  shared: SharedByRuns,
  signal: AbortSignal,
): Promise<void> => {
  let failures = 0;
  while (hasPairsLeft(shared) && failures < MOST_FAILURES && !signal.aborted) {
    const profile = await runs.findPairs();
    shared.serialChecks?.clear();
    if (profile) await sweep.raceFurther(profile);
    else failures += 1;
  }
};
