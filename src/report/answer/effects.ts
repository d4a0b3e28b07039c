/**
 * Says in a few words what a fault that was survived does to the user's work, such as "another takes over after 3 s".
 * These phrases fill the "What if" table of `test`, so they name no scenario and no check.
 */

import { isSemaphore } from '../../judge/verdict/mistakes.ts';
import type { CheckName } from '../../model/failures.ts';
import { WAITING_JOB } from '../../model/job-trials.ts';
import { duration } from '../../model/phrases.ts';
import type { QuestionId } from '../../model/question.ts';
import type { SubjectWords } from '../../model/subject.ts';
import { sum } from '../../model/sum.ts';
import type { RunResult } from '../../model/verdict.ts';
import { verdictWord } from '../outcome/verdict-in-words.ts';

/** What this check measured, in each of the runs. */
const valuesOf = (runs: readonly RunResult[], check: CheckName) =>
  runs.flatMap((result) =>
    result.checks.flatMap(({ name, values }) => (name === check ? [values] : [])),
  );

/** Adds up one counter of the check `delivery`, such as `retried`. */
const jobCountOf = (runs: readonly RunResult[], counter: string): number =>
  sum(valuesOf(runs, 'delivery').map((values) => Number(values[counter])));

/** That check passes only if the user has stated a promise with `--delivery`, and it was kept. */
const keepsDelivery = (runs: readonly RunResult[]): boolean => {
  const deliveries = runs.flatMap(({ checks }) => checks.filter(({ name }) => name === 'delivery'));
  return deliveries.length > 0 && deliveries.every(({ verdict }) => verdict === 'pass');
};

const takeoverIn = (runs: readonly RunResult[]): string | undefined => {
  const times = valuesOf(runs, 'coverage').flatMap(({ takeoverMillis: time }) =>
    typeof time === 'number' ? time : [],
  );
  return times.length > 0
    ? `another instance takes over after ${duration(Math.max(...times))}`
    : undefined;
};

/** The lease is named because the test may have chosen it, and the time mostly depends on it. */
const timeWithoutHolderIn = (
  runs: readonly RunResult[],
  namesLease: boolean,
): string | undefined => {
  const [longest] = valuesOf(runs, 'liveness')
    .flatMap(({ longestWithoutHolderMillis: time, leaseMillis: lease }) =>
      typeof time === 'number' ? { time, lease } : [],
    )
    .toSorted((one, other) => other.time - one.time);
  if (!longest) return undefined;
  const { time, lease } = longest;
  const leaseClause =
    namesLease && typeof lease === 'number' ? `, with a lease of ${duration(lease)}` : '';
  return `nobody had the lock for ${duration(time)}${leaseClause}`;
};

/**
 * What happens when the holder is asked to shut down. Only the scenario `deploy` shows what the
 * holder does by itself, because `deploy-timeout` kills the holder.
 */
const effectOfDeploy = (runs: readonly RunResult[]): string | undefined => {
  const graceful = runs.filter((result) => result.scenario === 'deploy');
  return valuesOf(graceful, 'coverage')[0]?.['end'] === 'finished'
    ? 'it finishes its work first'
    : takeoverIn(graceful);
};

const effectOfFailedWork = (runs: readonly RunResult[]): string => {
  if (jobCountOf(runs, 'retried') > 0) return 'the job is tried again';
  return jobCountOf(runs, 'failed') > 0
    ? 'other jobs go on; no retry was seen, but --delivery does not cover a job that ends with an error'
    : 'later work goes on';
};

const effectOnWork = (
  runs: readonly RunResult[],
  { noOverlap }: SubjectWords,
  question?: QuestionId,
): string => {
  // `absorbed` counts repeated or overlapping work that did no harm, for example because of an
  // idempotency key.
  // The verdict DATA SAFE also means an overlap without harm.
  const overlapped =
    runs.some((run) => verdictWord(run) === 'DATA SAFE') ||
    valuesOf(runs, 'mutual-exclusion').some((values) => 'absorbed' in values);
  if (overlapped) return 'work overlaps, but does no harm';
  if (jobCountOf(runs, 'absorbed') > 0) return 'a job reruns, but takes effect once';
  if (jobCountOf(runs, 'repeated') > 0) return 'a job reruns, as --delivery allows';
  if (question === 'holder-dies') {
    return takeoverIn(runs) ?? timeWithoutHolderIn(runs, true) ?? 'the other instances go on';
  }
  if (question === 'work-fails') return effectOfFailedWork(runs);
  // If only the application's queries were visible, we know who had the key, but not what work it
  // did.
  if (runs.some((result) => result.witness === 'requests')) {
    return 'the key has one holder at a time';
  }
  const deployEffect = question === 'deploy' ? effectOfDeploy(runs) : undefined;
  if (deployEffect) return deployEffect;
  if (runs.some((result) => isSemaphore(result))) return 'never more workers than permits';
  return keepsDelivery(runs) ? `${noOverlap}, and --delivery is met` : noOverlap;
};

/** The effect of a situation that the lock survived. `runs` are the question's runs that passed. */
export const effectOfPass: typeof effectOnWork = (runs, words, question) => {
  // It says why no waiting job was lost, as when the producer had confirmed none.
  const ofWaitingJob = runs
    .find(({ scenario }) => scenario === WAITING_JOB)
    ?.checks.find(({ name }) => name === 'delivery')?.measured.value;
  const ofFailover = question === 'failover' && timeWithoutHolderIn(runs, false);
  return [effectOnWork(runs, words, question), ofWaitingJob, ofFailover].filter(Boolean).join('; ');
};
