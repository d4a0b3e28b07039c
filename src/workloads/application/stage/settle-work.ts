/**
 * The last phase of a run of an application, after all faults are healed. It gathers the evidence
 * that the judge needs for three questions:
 *
 * - Has failed work left the lock taken? If nobody has worked since, the instance that failed is
 *   killed. If another then gets the lock, the failed one had kept it.
 * - Has a job been lost? The run waits until each job is done, or has missed its deadline.
 * - Is a job done again because its instance never got the answer? The run waits for its next try.
 *
 * A "promise" is what the user has stated with `--delivery`, such as at-least-once.
 */

import { dataLossIn, hasOutcome, jobsOf, type QueuedJob, waitOf } from '../../../history/jobs.ts';
import type { RunState } from '../../../history/run-state.ts';
import { WORK_LIMIT } from '../../../model/application.ts';
import { pause } from '../../../model/deadline.ts';
import { forbidsLoss } from '../../../model/delivery.ts';
import { WAITING_JOB } from '../../../model/job-trials.ts';
import { patienceOf } from '../../../model/takeover-waits.ts';
import { type Millis, millisToNanos, type Nanos, nanosToMillis } from '../../../model/time.ts';
import { BACKOFF, nearlyAll } from '../../../model/tolerances.ts';
import type { ContenderControl } from '../../../testbed/contender-control.ts';
import type { LiveHistory } from '../../../testbed/live-history.ts';
import { unlessLate } from '../../../testbed/unless-late.ts';

const LOOK_INTERVAL: Millis = 250;

interface SettleOptions {
  readonly history: Pick<LiveHistory, 'watch' | 'clock' | 'writer'>;
  readonly contenders: ContenderControl;
  /** The run consists of trials. */
  readonly isTrial: boolean;
  /** The value of `--job-deadline`. */
  readonly statedDeadline?: Millis | undefined;
  readonly signal: AbortSignal;
}

/**
 * Whether the run should still wait for this job. A job that the servers may have lost in a fault
 * breaks no promise, so it gets only a short wait instead of its deadline.
 */
const isAwaited = (job: QueuedJob, now: Nanos, patience: Millis, run: RunState): boolean => {
  // A job whose work failed breaks no promise either. It is awaited only for as long as a worker
  // may sleep (BACKOFF), since the report says whether it was tried again.
  const [first, retry] = job.tries;
  if (first?.outcome === 'failed' && !retry) return now - (first.ended?.at ?? 0) <= BACKOFF;
  // Undefined once the job is done, and while a try is running.
  const wait = hasOutcome(job, 'done') ? undefined : waitOf(job, now, run);
  if (!wait) return false;
  // An outbox may take the whole deadline to enqueue a lost job again.
  const asksForRepair = run.subject.jobs?.trial === WAITING_JOB;
  const mayBeLostByServers = !asksForRepair && dataLossIn(job.known.at, now, run);
  const limit = mayBeLostByServers
    ? Math.max(BACKOFF, millisToNanos(patience))
    : millisToNanos(run.subject.jobs?.deadline ?? 0);
  return now - wait.from <= limit;
};

/**
 * Whether a job that has taken effect may yet come again, since its instance never got the answer.
 * If the test has made the work fail (`work.failures`), the worker lives, and gets the time of a
 * back-off to retry. Otherwise the job has until its deadline.
 */
const mayComeAgain = ({ tries }: QueuedJob, now: Nanos, { work, subject }: RunState): boolean => {
  const unanswered = tries.findLast(({ isUnanswered }) => isUnanswered);
  if (!unanswered?.ended) return false;
  const isDoneAgain = tries.some((attempt) => attempt !== unanswered && attempt.outcome === 'done');
  const limit = work.failures.length > 0 ? BACKOFF : millisToNanos(subject.jobs?.deadline ?? 0);
  return !isDoneAgain && now - unanswered.ended.at <= limit;
};

export const settleWork = async ({
  history: { watch, clock, writer },
  contenders,
  isTrial,
  statedDeadline = 0,
  signal,
}: SettleOptions): Promise<void> => {
  const { run } = watch;
  const { jobs, timing, foundLock } = run.subject;
  // The time within which another instance takes over a lock that has ended.
  const patience = patienceOf(timing ?? { interval: 0, lease: run.begin.session });
  const failure = run.work.failures.at(-1);
  // No other instance has worked since the failure, although work must have been due by now. The
  // kill is not needed if the servers show the lock, or the work consists of jobs: the judge then
  // has other evidence.
  const mayHaveKeptLock =
    failure &&
    !jobs &&
    !foundLock &&
    !run.work.successorOf(failure) &&
    nanosToMillis(clock.now() - failure.at) > nearlyAll(WORK_LIMIT);
  if (mayHaveKeptLock) {
    await contenders.kill(failure.instance, 'it may have kept its lock after failed work');
    await unlessLate(
      watch.next(() => run.work.successorOf(failure) !== undefined, patience, signal),
      undefined,
      signal,
    );
  }
  if (!jobs) return;
  while (jobsOf(run).some((job) => mayComeAgain(job, clock.now(), run))) {
    await pause(LOOK_INTERVAL, signal);
  }
  // There is no need to wait for jobs whose loss would not be reported. Without any promise, a
  // scenario still reports it, but a trial does not.
  const isLossTolerated = (isTrial || jobs.promise) && !forbidsLoss(jobs.promise);
  // But no promise allows all work to stop, as it does behind the stuck lock of a migration. So the
  // run still waits if no job has been done at all.
  const hasWorked = run.work.attempts.some(({ outcome }) => outcome === 'done');
  if (isLossTolerated && hasWorked) return;
  // If `--load` submits the jobs, it must stop now. Closing an instance's `acquire` gate does that,
  // even while the instance is being restarted.
  if (run.work.submissions.length > 0) {
    await Promise.all(
      run.begin.contenders.map((instance) => contenders.gate(instance, 'acquire', 'closed')),
    );
  }
  // Only the jobs known so far are awaited. Otherwise ever new ones could keep the run from ending.
  const keys = new Set(jobsOf(run).map(({ key }) => key));
  const end = clock.now() + millisToNanos(jobs.deadline + Math.max(jobs.deadline, WORK_LIMIT));
  // A user who states a deadline may have an outbox, which needs that time to repair a loss.
  const timeToRepair = isTrial
    ? patience
    : Math.max(patience, Math.min(statedDeadline, WORK_LIMIT));
  while (
    clock.now() < end &&
    jobsOf(run).some((job) => keys.has(job.key) && isAwaited(job, clock.now(), timeToRepair, run))
  ) {
    await pause(LOOK_INTERVAL, signal);
  }
  writer.append(
    { type: 'milestone', step: 'jobs', what: 'drained', detail: 'no more jobs are awaited' },
    clock.now(),
  );
};
