/**
 * Lets the instances of an application fail at their start in a run of `recovery`. Two that migrate
 * the same empty database at once collide, and a supervisor would just start the loser again.
 */

import type { Watch } from '../../testbed/watch.ts';

/** The preflight has started the program alone, so one that keeps failing has another problem. */
const MOST_FAILED_STARTS = 3;

/** @returns a function to call once for each end of an instance. It tells whether that is excused. */
export const startCollisionsIn = (watch: Pick<Watch, 'run'>): (() => boolean) => {
  let failedStarts = 0;
  return () => {
    const { begin, subject, rollCall } = watch.run;
    if (!begin.failover || subject.kind !== 'measured-application') return false;
    // Rare work begins only after the test has begun to watch it.
    const isStarting = !rollCall.step('calm') || rollCall.failover?.holds.length === 0;
    failedStarts += 1;
    return isStarting && failedStarts <= MOST_FAILED_STARTS;
  };
};
