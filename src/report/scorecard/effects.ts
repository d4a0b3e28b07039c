/** What a fault does to the user's work, in a few words that name no scenario and no check. */

import { harmOf, isSemaphore, UNPROTECTED } from '../../judge/verdict/mistakes.ts';
import { CHECKS, type CheckName, type Harm, type Risk } from '../../model/failures.ts';
import { duration } from '../../model/phrases.ts';
import type { QuestionId } from '../../model/question.ts';
import { caveatsOf, jobCountOf } from './job-notes.ts';
import type { ScoredRun } from './scored-run.ts';

/** By the name of a caveat, which each text follows. */
const CAVEAT_HARMS: Readonly<Record<string, Harm>> = {
  limit: { text: 'a job is lost or repeated', risk: 'go wrong' },
  'wrong idempotency key': { text: 'it protects no job', risk: 'go wrong' },
  'job overdue': { text: 'it is lost, or late', risk: 'be lost' },
  'job repeated': { text: 'it takes effect twice', risk: 'run twice' },
  'token repeated': CHECKS.fencing.harm,
};

const valuesOf = (runs: readonly ScoredRun[], check: CheckName) =>
  runs.flatMap(({ result }) =>
    result.checks.flatMap(({ name, values }) => (name === check ? [values] : [])),
  );

export const harmOfCaveat = (caveat = ''): Harm => CAVEAT_HARMS[caveat] ?? UNPROTECTED;

export const risksOf = (runs: readonly ScoredRun[]): Risk[] => [
  ...runs.flatMap((run) => (run.failureClass ? harmOf(run.result).risk : [])),
  ...caveatsOf(runs).map(({ caveat }) => harmOfCaveat(caveat).risk),
];

const takeoverIn = (runs: readonly ScoredRun[]): string | undefined => {
  const times = valuesOf(runs, 'coverage').flatMap(({ takeoverMillis: time }) =>
    typeof time === 'number' ? time : [],
  );
  return times.length > 0 ? `another takes over after ${duration(Math.max(...times))}` : undefined;
};

/** `deploy-timeout` kills the holder, so only `deploy` shows what the holder does by itself. */
const effectOfDeploy = (runs: readonly ScoredRun[]): string | undefined => {
  const graceful = runs.filter(({ result }) => result.scenario === 'deploy');
  return valuesOf(graceful, 'coverage')[0]?.['end'] === 'finished'
    ? 'it finishes its work first'
    : takeoverIn(graceful);
};

const effectOfFailedWork = (runs: readonly ScoredRun[]): string => {
  if (jobCountOf(runs, 'retried') > 0) return 'the job is tried again';
  return jobCountOf(runs, 'failed') > 0
    ? 'other jobs go on; no retry was seen'
    : 'later work goes on';
};

/** `runs`: those of the question that passed. */
export const effectOfPass = (runs: readonly ScoredRun[], question?: QuestionId): string => {
  const overlapped =
    runs.some(({ word }) => word === 'DATA SAFE') ||
    valuesOf(runs, 'mutual-exclusion').some((values) => 'absorbed' in values);
  if (overlapped) return 'work overlaps, but does no harm';
  if (jobCountOf(runs, 'absorbed') > 0) return 'a job reruns, but takes effect once';
  if (jobCountOf(runs, 'repeated') > 0) return 'a job reruns, as --delivery allows';
  if (question === 'holder-dies') return takeoverIn(runs) ?? 'the other workers go on';
  if (question === 'work-fails') return effectOfFailedWork(runs);
  if (runs.some(({ result }) => result.witness === 'requests')) {
    return 'the key has one holder at a time';
  }
  return (
    (question === 'deploy' && effectOfDeploy(runs)) ||
    (runs.some(({ result }) => isSemaphore(result))
      ? 'never more workers than permits'
      : 'no work runs twice at once')
  );
};
