/**
 * Says in a few words what a fault does to the user's work, such as "another takes over after 3 s".
 * These phrases fill the "What if" table of `test`, so they name no scenario and no check.
 */

import { harmOf, isSemaphore, UNPROTECTED } from '../../judge/verdict/mistakes.ts';
import { CHECKS, type CheckName, type Harm, type Risk } from '../../model/failures.ts';
import { duration } from '../../model/phrases.ts';
import type { QuestionId } from '../../model/question.ts';
import type { SubjectWords } from '../../model/subject.ts';
import { SLOW } from '../../model/verdict.ts';
import { caveatsOf, jobCountOf, keepsDelivery } from './job-notes.ts';
import type { ScoredRun } from './scored-run.ts';

/** Each text follows its caveat's label, as in `job overdue: it is lost, or late`. */
const CAVEAT_HARMS: Readonly<Record<string, Harm>> = {
  limit: { text: 'a job is lost or repeated', risk: 'go wrong' },
  'wrong idempotency key': { text: 'it protects no job', risk: 'go wrong' },
  'job overdue': { text: 'it is lost, or late', risk: 'be lost' },
  'job repeated': { text: 'it takes effect twice', risk: 'run twice' },
  [SLOW]: { text: 'the work goes on, but late', risk: 'stall' },
  'token repeated': CHECKS.fencing.harm,
};

/** What this check measured, in each of the runs. */
const valuesOf = (runs: readonly ScoredRun[], check: CheckName) =>
  runs.flatMap(({ result }) =>
    result.checks.flatMap(({ name, values }) => (name === check ? [values] : [])),
  );

export const harmOfCaveat = (caveat = ''): Harm => CAVEAT_HARMS[caveat] ?? UNPROTECTED;

/** What can happen to the work according to these runs, as words that follow "Work can". */
export const risksOf = (runs: readonly ScoredRun[]): Risk[] => [
  ...runs.flatMap((run) => (run.failureClass ? harmOf(run.result).risk : [])),
  ...caveatsOf(runs).map(({ caveat, losesWork }) =>
    losesWork ? 'be lost' : harmOfCaveat(caveat).risk,
  ),
];

const takeoverIn = (runs: readonly ScoredRun[]): string | undefined => {
  const times = valuesOf(runs, 'coverage').flatMap(({ takeoverMillis: time }) =>
    typeof time === 'number' ? time : [],
  );
  return times.length > 0
    ? `another instance takes over after ${duration(Math.max(...times))}`
    : undefined;
};

/**
 * What happens when the holder is asked to shut down. Only the scenario `deploy` shows what the
 * holder does by itself, because `deploy-timeout` kills the holder.
 */
const effectOfDeploy = (runs: readonly ScoredRun[]): string | undefined => {
  const graceful = runs.filter(({ result }) => result.scenario === 'deploy');
  return valuesOf(graceful, 'coverage')[0]?.['end'] === 'finished'
    ? 'it finishes its work first'
    : takeoverIn(graceful);
};

const effectOfFailedWork = (runs: readonly ScoredRun[]): string => {
  if (jobCountOf(runs, 'retried') > 0) return 'the job is tried again';
  return jobCountOf(runs, 'failed') > 0
    ? 'other jobs go on; no retry was seen, but --delivery does not cover a job that ends with an error'
    : 'later work goes on';
};

/** The effect of a situation that the lock survived. `runs` are the question's runs that passed. */
export const effectOfPass = (
  runs: readonly ScoredRun[],
  { noOverlap }: SubjectWords,
  question?: QuestionId,
): string => {
  // `absorbed` counts repeated or overlapping work that did no harm, for example because of an
  // idempotency key.
  // The verdict DATA SAFE also means an overlap without harm.
  const overlapped =
    runs.some(({ word }) => word === 'DATA SAFE') ||
    valuesOf(runs, 'mutual-exclusion').some((values) => 'absorbed' in values);
  if (overlapped) return 'work overlaps, but does no harm';
  if (jobCountOf(runs, 'absorbed') > 0) return 'a job reruns, but takes effect once';
  if (jobCountOf(runs, 'repeated') > 0) return 'a job reruns, as --delivery allows';
  if (question === 'holder-dies') return takeoverIn(runs) ?? 'the other instances go on';
  if (question === 'work-fails') return effectOfFailedWork(runs);
  // If only the application's queries were visible, we know who had the key, but not what work it
  // did.
  if (runs.some(({ result }) => result.witness === 'requests')) {
    return 'the key has one holder at a time';
  }
  const deployEffect = question === 'deploy' ? effectOfDeploy(runs) : undefined;
  if (deployEffect) return deployEffect;
  if (runs.some(({ result }) => isSemaphore(result))) return 'never more workers than permits';
  return keepsDelivery(runs) ? `${noOverlap}, and --delivery is met` : noOverlap;
};
