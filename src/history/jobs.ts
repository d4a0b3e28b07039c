/**
 * Lists the jobs of an application that works off a queue, and computes how long each had to wait.
 */

import { effectsOf } from '../model/fault-kinds.ts';
import { grouped } from '../model/grouped.ts';
import { RESTART_WITH_DATA } from '../model/job-trials.ts';
import { millisToNanos, type Nanos } from '../model/time.ts';
import { BACKOFF, BUSY_DELAY } from '../model/tolerances.ts';
import { arrangementOf, canRestartLoseWrites } from '../model/topology.ts';
import { failingTopologyOf } from './failover/failing-server.ts';
import type { FaultSpan } from './fault-spans.ts';
import type { RunState } from './run-state.ts';
import { type Moment, NEVER, type TimeSpan } from './time-span.ts';
import { type JobAttempt, withEffect } from './work-record.ts';

export interface QueuedJob {
  readonly key: string;
  /** Its attempts, in order. Empty if the job never began. */
  readonly tries: readonly JobAttempt[];
  /** When the job first began. If it never did, when the test submitted it. */
  readonly known: Moment;
}

/**
 * All jobs that began, and those that the test submitted and that never began. A submitted job has
 * begun if the key of some work contains its number. If that is true of no job, the application
 * does not pass the numbers on, so nothing shows which submitted jobs began. Only the jobs that
 * were seen at work are then returned.
 */
export const jobsOf = ({ work: { attempts, submissions } }: RunState): QueuedJob[] => {
  const begun = [...grouped(attempts, ({ key }) => key)].map(([key, tries]) => ({
    key,
    tries,
    known: tries[0].began,
  }));
  const notBegun = submissions.filter(({ job }) => !begun.some(({ key }) => key.includes(job)));
  if (notBegun.length === submissions.length) return begun;
  return [...begun, ...notBegun.map((known) => ({ key: known.job, tries: [], known }))];
};

export const hasOutcome = ({ tries }: QueuedJob, wanted: JobAttempt['outcome']): boolean =>
  tries.some(({ outcome }) => outcome === wanted);

/** Whether the run's Redis has synced every write to its disk before it replied. */
const keepsDataInRestart = ({ jobs }: RunState['subject']): boolean =>
  jobs?.trial === RESTART_WITH_DATA;

/** A fault after which the servers may lack what was written between `from` and `to`, if any. */
export const dataLossIn = (
  from: Nanos,
  to: Nanos,
  { faults, begin, servers, subject }: RunState,
): FaultSpan | undefined => {
  const topology = failingTopologyOf(begin);
  const { failover } = arrangementOf(topology) ?? {};
  const isVolatile = canRestartLoseWrites(topology) && !keepsDataInRestart(subject);
  const newPrimaryMayLag = servers.promotions.length > 0 && failover?.loses !== 'nothing';
  return faults.all.find(({ kind, injectAt, healedAt }) => {
    const { losesKeys: restartsServer, deposesPrimary, handsOver } = effectsOf(kind);
    const causesFailover = deposesPrimary || handsOver;
    const mayLoseData = (restartsServer && isVolatile) || (causesFailover && newPrimaryMayLag);
    // On a busy machine, the effect may come a little after the fault has ended.
    return mayLoseData && injectAt <= to && healedAt + BUSY_DELAY >= from;
  });
};

/**
 * Whether the job's own timeout may have ended the attempt, because the test or a busy machine has
 * drawn the work out. Its instance must have lived on. Beyond that, either no fault had hindered
 * the instance, or the attempt came near the timeout that the preflight has measured.
 */
export const mayHaveTimedOut = (
  attempt: JobAttempt,
  { subject, faults, turns }: RunState,
): boolean => {
  const { instance, began, ended, outcome } = attempt;
  if (!ended || outcome !== 'interrupted') return false;
  // The end of an attempt may be recorded before the death that has caused it.
  const death = turns.firstDeathAfter(instance, began.at);
  const hasDied = death !== undefined && death.at < ended.at + BUSY_DELAY;
  // A worker may notice a fault only when it next tries to reach its server.
  const recentFaults = faults.disturbing(instance, 'servers', began.at - BACKOFF, ended.at);
  const isShuttingDown = faults.shutdownOf(instance, ended.at) !== undefined;
  const timeout = millisToNanos(subject.timing?.hangsUpAfter ?? Number.POSITIVE_INFINITY);
  // A job's timeout starts before its call, and on a busy machine well before it.
  const wasNearTimeout = ended.at - began.at >= Math.max(timeout / 2, timeout - BUSY_DELAY);
  return !hasDied && !isShuttingDown && (recentFaults.length === 0 || wasNearTimeout);
};

/**
 * The time in which a job waited for its next attempt, as of `now`. Undefined if the job needs no
 * further attempt, because it began and was never interrupted, or because the test made it fail.
 */
export const waitOf = (
  job: QueuedJob,
  now: Nanos,
  { work, faults }: RunState,
): TimeSpan | undefined => {
  const { tries, known } = job;
  // An attempt that was broken off, or refused for its stale fencing token, must be repeated.
  const lastInterrupted = tries.findLast(
    ({ outcome, ended }) =>
      (outcome === 'interrupted' || outcome === 'fenced') && (ended?.at ?? NEVER) < now,
  );
  if (hasOutcome(job, 'failed') || (tries.length > 0 && !lastInterrupted)) return undefined;
  // The wait ends with the attempt that did the job, or that is still running at `now`.
  const next = tries.find(
    ({ outcome, ended }) => outcome === 'done' || (ended?.at ?? NEVER) >= now,
  );
  const to = Math.min(now, next?.began.at ?? NEVER);
  const isSubmitted = ({ key, began }: JobAttempt): boolean =>
    began.at < now && work.submissions.some(({ job }) => key.includes(job));
  // The wait begins at the interruption. A job that never began may just be queued behind others,
  // so its wait begins when the queue last moved on: at the start of the last submitted job that
  // was done.
  const since =
    lastInterrupted?.ended?.at ??
    Math.max(known.at, withEffect(work.attempts).findLast(isSubmitted)?.began.at ?? 0);
  // A fault that hinders the queue restarts the wait: at its healing, or at its injection if it
  // still lasts. Faults with `sparesLock`, such as failed work, hinder no queries.
  const faultTimes = faults.all.flatMap(({ kind, injectAt, healAt }) => {
    if (effectsOf(kind).sparesLock || injectAt > to) return [];
    return healAt < to ? healAt : injectAt;
  });
  return { from: Math.min(to, Math.max(since, ...faultTimes)), to };
};
