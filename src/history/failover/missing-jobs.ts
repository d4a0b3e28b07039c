/**
 * Says which of the jobs that the test has submitted in a run of `recovery` are still missing. The
 * run waits for them, and the judge counts them, so both must agree on that.
 */

import { millisToNanos, type Nanos } from '../../model/time.ts';
import { waitOf } from '../jobs.ts';
import type { RunState } from '../run-state.ts';
import { NEVER } from '../time-span.ts';
import type { JobAttempt } from '../work-record.ts';
import { longestBackOffIn } from './back-off.ts';

export interface SubmittedJob {
  /**
   * - `pending`: it is running, or its deadline has not passed.
   * - `killed`: the roll call has killed an instance that had it, or may have fetched it.
   */
  readonly state: 'done' | 'lost' | 'pending' | 'killed';
}

type Submission = RunState['work']['submissions'][number];

export const triesOf = (job: string, { work }: RunState): JobAttempt[] =>
  work.attempts.filter(({ key }) => key.includes(job));

/**
 * A worker may fetch a job before it begins it. It has not kept this one back if it went on to a job
 * that was submitted later.
 */
const mayHaveDiedWith = (
  instance: string,
  killedAt: Nanos,
  { job, at }: Submission,
  run: RunState,
): boolean => {
  const lastTry = triesOf(job, run).at(-1);
  if (lastTry) return lastTry.instance === instance && (lastTry.ended?.at ?? NEVER) >= killedAt;
  const offeredAt = run.work.offers.find((offer) => offer.job === job)?.began.at ?? at;
  const hasMovedOn = run.work.offers
    .filter(({ began }) => began.at > at)
    .flatMap((later) => triesOf(later.job, run))
    .some((attempt) => attempt.instance === instance && attempt.began.at < killedAt);
  return offeredAt < killedAt && !hasMovedOn;
};

const stateOf = (submission: Submission, now: Nanos, run: RunState): SubmittedJob['state'] => {
  const tries = triesOf(submission.job, run);
  if (tries.some(({ outcome }) => outcome === 'done')) return 'done';
  const kills = [...run.killedAtEnd].filter(([, killedAt]) => killedAt < now);
  if (kills.some(([instance, at]) => mayHaveDiedWith(instance, at, submission, run))) {
    return 'killed';
  }
  const wait = waitOf({ key: submission.job, tries, known: submission }, now, run);
  const deadline = millisToNanos(Math.max(run.subject.jobs?.deadline ?? 0, longestBackOffIn(run)));
  return wait && wait.to === now && now - wait.from >= deadline ? 'lost' : 'pending';
};

/** The jobs that were confirmed before `now`. */
export const confirmedJobsAt = (now: Nanos, run: RunState): SubmittedJob[] =>
  run.work.submissions
    .filter(({ at }) => at < now)
    .map((submission) => ({ state: stateOf(submission, now, run) }));
