/** Ends a run of `recovery` whose jobs the test submits, so that they can be counted. */

import { longestBackOffIn } from '../../../history/failover/back-off.ts';
import { confirmedJobsAt } from '../../../history/failover/missing-jobs.ts';
import { WORK_LIMIT } from '../../../model/application.ts';
import { pause } from '../../../model/deadline.ts';
import { type Millis, millisToNanos } from '../../../model/time.ts';
import type { ContenderControl } from '../../../testbed/contender-control.ts';
import type { LiveHistory } from '../../../testbed/live-history.ts';

const LOOK_INTERVAL: Millis = 250;

/** Stops the load, and waits until each confirmed job is done or has missed its deadline. */
export const awaitJobs = async (
  { watch, clock, writer }: Pick<LiveHistory, 'watch' | 'clock' | 'writer'>,
  contenders: ContenderControl,
  signal: AbortSignal,
): Promise<void> => {
  const { run } = watch;
  const { jobs } = run.subject;
  // The jobs of a stuck worker are not lost, and its row has a failure already.
  if (!jobs || run.work.offers.length === 0 || run.rollCall.idle.size > 0) return;
  await Promise.all(run.begin.contenders.map((name) => contenders.gate(name, 'acquire', 'closed')));
  // The deadline begins anew while the workers make progress on a backlog.
  const end =
    clock.now() + millisToNanos(Math.max(jobs.deadline, longestBackOffIn(run)) + WORK_LIMIT);
  const isAnyPending = (): boolean => {
    watch.look();
    return confirmedJobsAt(clock.now(), run).some(({ state }) => state === 'pending');
  };
  while (clock.now() < end && isAnyPending()) await pause(LOOK_INTERVAL, signal);
  writer.append(
    { type: 'milestone', step: 'jobs', what: 'drained', detail: 'no more jobs are awaited' },
    clock.now(),
  );
};
