/**
 * Ends the story of an application: it waits for the jobs that are still due, and finds out whether
 * failed work has left the lock taken.
 */

import { dataLossIn, hasOutcome, jobsOf, type QueuedJob, waitOf } from '../../../history/jobs.ts';
import type { RunState } from '../../../history/run-state.ts';
import { patienceOf, WORK_LIMIT } from '../../../model/application.ts';
import { pause } from '../../../model/deadline.ts';
import { forbidsLoss } from '../../../model/delivery.ts';
import { type Millis, millis, type Nanos, nanos } from '../../../model/time.ts';
import { BACKOFF, nearlyAll } from '../../../model/tolerances.ts';
import type { ContenderControl } from '../../../testbed/contender-control.ts';
import type { LiveHistory } from '../../../testbed/live-history.ts';
import { unlessLate } from '../../../testbed/unless-late.ts';

const LOOK_INTERVAL: Millis = 250;

interface SettleOptions {
  readonly history: Pick<LiveHistory, 'watch' | 'clock' | 'writer'>;
  readonly contenders: ContenderControl;
  /** Nothing reads the caveats of a trial, so its jobs are awaited only under a promise. */
  readonly isTrial: boolean;
  readonly signal: AbortSignal;
}

/**
 * A job that the servers may have lost breaks no promise, so it is not awaited until its deadline.
 */
const isAwaited = (job: QueuedJob, now: Nanos, patience: Millis, run: RunState): boolean => {
  // Failed work breaks no promise either, but the answer says whether it was tried again.
  const [first, retry] = job.tries;
  if (first?.outcome === 'failed' && !retry) return now - (first.ended?.at ?? 0) <= BACKOFF;
  const wait = hasOutcome(job, 'done') ? undefined : waitOf(job, now, run);
  if (!wait) return false;
  const limit = dataLossIn(job.known.at, now, run)
    ? Math.max(BACKOFF, nanos(patience))
    : nanos(run.begin.jobs?.deadline ?? 0);
  return now - wait.from <= limit;
};

export const settleWork = async ({
  history: { watch, clock, writer },
  contenders,
  isTrial,
  signal,
}: SettleOptions): Promise<void> => {
  const { run } = watch;
  const { jobs, application, session, foundLock } = run.begin;
  const patience = patienceOf({ interval: 0, ...application, lease: session });
  const failure = run.work.failures.at(-1);
  if (
    failure &&
    !jobs &&
    !foundLock &&
    !run.work.successorOf(failure) &&
    millis(clock.now() - failure.at) > nearlyAll(WORK_LIMIT)
  ) {
    await contenders.kill(failure.copy, 'it may have kept its lock after failed work');
    await unlessLate(
      watch.next(() => run.work.successorOf(failure) !== undefined, patience, signal),
      undefined,
      signal,
    );
  }
  // No promise allows all work to stop, as it does behind the stuck lock of a migration.
  const hasWorked = run.work.pieces.some(({ outcome }) => outcome === 'done');
  if (!jobs || ((isTrial || jobs.promise) && !forbidsLoss(jobs.promise) && hasWorked)) return;
  // A copy that is being restarted must stop its load too.
  if (run.work.submissions.length > 0) {
    await Promise.all(
      run.begin.contenders.map((copy) => contenders.gate(copy, 'acquire', 'closed')),
    );
  }
  // Jobs that break off from now on would keep the run from ending.
  const keys = new Set(jobsOf(run).map(({ key }) => key));
  const end = clock.now() + nanos(jobs.deadline + Math.max(jobs.deadline, WORK_LIMIT));
  while (
    clock.now() < end &&
    jobsOf(run).some((job) => keys.has(job.key) && isAwaited(job, clock.now(), patience, run))
  ) {
    await pause(LOOK_INTERVAL, signal);
  }
  writer.append(
    { type: 'milestone', step: 'jobs', what: 'drained', detail: 'no more jobs are awaited' },
    clock.now(),
  );
};
