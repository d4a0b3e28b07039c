/**
 * The scenarios that ask only what becomes of a queue's jobs when its Redis fails. They judge no
 * lock, since other scenarios do that under the same faults.
 */

import type { Asked } from './question.ts';

/** A job is confirmed while the replica lags, and still waits when the primary dies. */
export const WAITING_JOB = 'failover-waiting-job';

/** Redis syncs every write to its disk, so that it loses nothing when it is killed. */
export const RESTART_WITH_DATA = 'restart-with-data';

export const JOB_TRIALS = [WAITING_JOB, RESTART_WITH_DATA] as const;
export type JobTrial = (typeof JOB_TRIALS)[number];

export const isJobTrial = (scenario: string): scenario is JobTrial =>
  JOB_TRIALS.some((name) => name === scenario);

const QUESTIONS: Readonly<Record<JobTrial, Asked>> = {
  [WAITING_JOB]: { question: 'failover' },
  [RESTART_WITH_DATA]: { question: 'server-restart', mild: true },
};

/** For a trial that was skipped, and so has no story. Undefined for any other scenario. */
export const askedByJobTrial = (scenario: string): Asked | undefined =>
  isJobTrial(scenario) ? QUESTIONS[scenario] : undefined;

/** The instance that only submits jobs in `WAITING_JOB`. */
export const PRODUCER = 'c2';
