/** What a fault does to the user's work, in a few words that name no scenario and no check. */

import { worstCheckOf } from '../../judge/verdict/mistakes.ts';
import type { CheckName } from '../../model/failures.ts';
import { duration } from '../../model/phrases.ts';
import type { QuestionId } from '../../model/question.ts';
import { caveatsOf, jobCountOf } from './job-notes.ts';
import type { ScoredRun } from './scored-run.ts';

/** Each follows "Work can". */
export const RISKS = ['run twice', 'be lost', 'stall', 'go wrong'] as const;
export type Risk = (typeof RISKS)[number];

interface Harm {
  readonly effect: string;
  readonly risk: Risk;
}

const LOST_JOB: Harm = { effect: 'a job is lost, or late', risk: 'be lost' };
const REPEATED_JOB: Harm = { effect: 'a job takes effect twice', risk: 'run twice' };
const STALL: Harm = { effect: 'no worker gets the lock', risk: 'stall' };
const UNPROTECTED: Harm = { effect: 'work is not protected', risk: 'go wrong' };
const CROWD: Harm = { effect: 'too many work at once', risk: 'go wrong' };

/** By the name of a check, a breach or a caveat. */
const HARMS: Readonly<Record<string, Harm>> = {
  'mutual-exclusion': { effect: 'work can run twice at once', risk: 'run twice' },
  'once-per': { effect: 'a job runs twice, or not at all', risk: 'go wrong' },
  delivery: REPEATED_JOB,
  'delivery:overdue': LOST_JOB,
  'delivery:shared-key': { effect: 'a job takes no effect', risk: 'be lost' },
  ledger: { effect: 'an update is lost', risk: 'be lost' },
  fencing: { effect: 'a stale write can pass the fence', risk: 'go wrong' },
  grant: { effect: 'work starts without the lock', risk: 'run twice' },
  continuity: { effect: 'a worker loses its lock', risk: 'run twice' },
  release: { effect: "a worker frees or changes another's lock", risk: 'run twice' },
  residue: { effect: 'the lock outlasts its work', risk: 'stall' },
  liveness: STALL,
  thresholds: { effect: 'a threshold is missed', risk: 'stall' },
  data: { effect: 'the data goes wrong', risk: 'go wrong' },
  limit: { effect: 'a job is lost or repeated', risk: 'go wrong' },
  'wrong idempotency key': { effect: 'it protects no job', risk: 'go wrong' },
  'job overdue': { ...LOST_JOB, effect: 'it is lost, or late' },
  'job repeated': { ...REPEATED_JOB, effect: 'it takes effect twice' },
};

const valuesOf = (runs: readonly ScoredRun[], check: CheckName) =>
  runs.flatMap(({ result }) => result.checks.flatMap(({ name, values }) => (name === check ? [values] : [])));

/** A result has its permits only in the words of this check. */
const isSemaphore = (runs: readonly ScoredRun[]): boolean =>
  runs.some(({ result }) => result.checks.some(({ name, measured }) => name === 'mutual-exclusion' && /\bover \d/.test(measured.value)));

export const harmOfFailure = (run: ScoredRun): Harm => {
  const check = worstCheckOf(run.result);
  if (check === 'mutual-exclusion' && isSemaphore([run])) return CROWD;
  return HARMS[run.mistakes[0]?.breach?.name ?? ''] ?? HARMS[check ?? ''] ?? (run.result.verdict === 'violated' ? UNPROTECTED : STALL);
};

export const harmOfCaveat = (caveat = ''): Harm => HARMS[caveat] ?? UNPROTECTED;

export const risksOf = (runs: readonly ScoredRun[]): Risk[] => [
  ...runs.flatMap((run) => (run.failureClass ? harmOfFailure(run).risk : [])),
  ...caveatsOf(runs).map(({ caveat }) => harmOfCaveat(caveat).risk),
];

const takeoverIn = (runs: readonly ScoredRun[]): string | undefined => {
  const times = valuesOf(runs, 'coverage').flatMap(({ takeoverMillis: time }) => (typeof time === 'number' ? time : []));
  return times.length > 0 ? `another takes over after ${duration(Math.max(...times))}` : undefined;
};

/** `deploy-timeout` kills the holder, so only `deploy` shows what the holder does by itself. */
const effectOfDeploy = (runs: readonly ScoredRun[]): string | undefined => {
  const graceful = runs.filter(({ result }) => result.scenario === 'deploy');
  return valuesOf(graceful, 'coverage')[0]?.['end'] === 'finished' ? 'it finishes its work first' : takeoverIn(graceful);
};

const effectOfFailedWork = (runs: readonly ScoredRun[]): string => {
  if (jobCountOf(runs, 'retried') > 0) return 'the job is tried again';
  return jobCountOf(runs, 'failed') > 0 ? 'other jobs go on; no retry was seen' : 'later work goes on';
};

/** `runs`: those of the question that passed. */
export const effectOfPass = (runs: readonly ScoredRun[], question?: QuestionId): string => {
  const overlapped =
    runs.some(({ word }) => word === 'DATA SAFE') || valuesOf(runs, 'mutual-exclusion').some((values) => 'absorbed' in values);
  if (overlapped) return 'work overlaps, but does no harm';
  if (jobCountOf(runs, 'absorbed') > 0) return 'a job reruns, but takes effect once';
  if (jobCountOf(runs, 'repeated') > 0) return 'a job reruns, as --delivery allows';
  if (question === 'holder-dies') return takeoverIn(runs) ?? 'the other workers go on';
  if (question === 'work-fails') return effectOfFailedWork(runs);
  if (runs.some(({ result }) => result.witness === 'requests')) return 'the key has one holder at a time';
  return (
    (question === 'deploy' && effectOfDeploy(runs)) ||
    (isSemaphore(runs) ? 'never more workers than permits' : 'no work runs twice at once')
  );
};
