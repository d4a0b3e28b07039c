/** Counts the jobs that the test has submitted in a run of `recovery` against those that were done. */

import { confirmedJobsAt, triesOf } from '../../history/failover/missing-jobs.ts';
import type { RunState } from '../../history/run-state.ts';
import { type JobAttempt, withEffect } from '../../history/work-record.ts';
import type { UncountedReason, WorkCount } from '../../model/stored/work-count.ts';
import { sum } from '../../model/sum.ts';

const uncounted = (why: string, reason: UncountedReason = 'failed'): WorkCount => ({
  kind: 'uncounted',
  why,
  reason,
});

/** Undefined if the program has no jobs, or if only the confirmed ones were recorded. */
export const countJobs = (run: RunState): WorkCount | undefined => {
  const { subject, work, rollCall } = run;
  if (!subject.jobs) return undefined;
  if (work.offers.length === 0) {
    return work.submissions.length > 0
      ? undefined
      : uncounted(
          'the test submits no jobs; let it do so with {job} in --load',
          'nothing-to-count',
        );
  }
  if (rollCall.idle.size > 0) return uncounted('an instance did not work again');
  if (!work.drained) return uncounted('the test ended before the jobs were done', 'out-of-time');
  const jobs = confirmedJobsAt(work.drained.at, run);
  const done = jobs.filter(({ state }) => state === 'done');
  const lost = jobs.filter(({ state }) => state === 'lost');
  const confirmed = done.length + lost.length;
  const pendingCount = jobs.filter(({ state }) => state === 'pending').length;
  // One job of each instance may have been confirmed just as the wait ended.
  if (confirmed === 0 || pendingCount > run.begin.contenders.length) {
    return uncounted('the workers had not caught up with the jobs');
  }
  const sent = work.offers.length - (jobs.length - confirmed);
  const counted = { kind: 'counted', sent, confirmed } as const;
  // Repeats, and jobs that were done without a confirmation, must not make up for a lost one.
  if (lost.length > 0) {
    return { ...counted, measures: [{ name: 'confirmed jobs done', stored: done.length }] };
  }
  const mostEffects = subject.jobs.promise === 'at-least-once' ? 1 : Number.POSITIVE_INFINITY;
  const effectsOf = (tries: readonly JobAttempt[]): number =>
    Math.min(mostEffects, withEffect(tries).length);
  const stored = sum(work.offers.map(({ job }) => effectsOf(triesOf(job, run))));
  return { ...counted, measures: [{ name: 'jobs done', stored }] };
};
