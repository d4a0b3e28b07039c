/**
 * The jobs of an application, and how long each had to wait. The run asks this to know when to stop
 * waiting, and the judge to count.
 */

import { effectsOf } from '../model/fault-kinds.ts';
import { grouped } from '../model/grouped.ts';
import type { Nanos } from '../model/time.ts';
import { BUSY_DELAY } from '../model/tolerances.ts';
import type { FaultSpan } from './fault-spans.ts';
import { isRedis } from './quorum.ts';
import type { RunState } from './run-state.ts';
import { type Moment, NEVER, type TimeSpan } from './time-span.ts';
import { type Piece, withEffect } from './work-record.ts';

export interface QueuedJob {
  readonly key: string;
  /** Empty if it never began. */
  readonly tries: readonly Piece[];
  /** When the test submitted it, or else when it first began. */
  readonly known: Moment;
}

/**
 * A submitted job has begun if the key of some work contains its number. If no key has any, the
 * numbers do not reach the work.
 */
export const jobsOf = ({ work: { pieces, submissions } }: RunState): QueuedJob[] => {
  const begun = [...grouped(pieces, ({ key }) => key)].map(([key, tries]) => ({
    key,
    tries,
    known: tries[0].began,
  }));
  const unbegun = submissions.filter(({ job }) => !begun.some(({ key }) => key.includes(job)));
  return [
    ...begun,
    ...(unbegun.length < submissions.length
      ? unbegun.map((known) => ({ key: known.job, tries: [], known }))
      : []),
  ];
};

export const hasOutcome = ({ tries }: QueuedJob, wanted: Piece['outcome']): boolean =>
  tries.some(({ outcome }) => outcome === wanted);

/** A fault after which the servers may lack what was written between `from` and `to`. */
export const dataLossIn = (
  from: Nanos,
  to: Nanos,
  { faults, begin, servers }: RunState,
): FaultSpan | undefined =>
  faults.all.find(({ kind, injectAt, healedAt }) => {
    const { losesKeys, deposesPrimary, handsOver } = effectsOf(kind);
    const isVolatile = isRedis(begin) || begin.topology === 'other';
    const mayLag = servers.promotions.length > 0 && !servers.isReplicatedQuorum;
    return (
      ((losesKeys && isVolatile) || ((deposesPrimary || handsOver) && mayLag)) &&
      injectAt <= to &&
      healedAt + BUSY_DELAY >= from
    );
  });

/**
 * The time in which a job waited for a try, although nothing hindered the queue: since its last
 * interruption, or since the backlog last moved. Undefined for a job that needed no such try, and
 * for one that the test made fail.
 */
export const waitOf = (
  job: QueuedJob,
  now: Nanos,
  { work, faults }: RunState,
): TimeSpan | undefined => {
  const { tries, known } = job;
  const last = tries.findLast(
    ({ outcome, ended }) =>
      (outcome === 'interrupted' || outcome === 'fenced') && (ended?.at ?? NEVER) < now,
  );
  if (hasOutcome(job, 'failed') || (tries.length > 0 && !last)) return undefined;
  const next = tries.find(
    ({ outcome, ended }) => outcome === 'done' || (ended?.at ?? NEVER) >= now,
  );
  const to = Math.min(now, next?.began.at ?? NEVER);
  const isSubmitted = ({ key, began }: Piece): boolean =>
    began.at < now && work.submissions.some(({ job }) => key.includes(job));
  const since =
    last?.ended?.at ??
    Math.max(known.at, withEffect(work.pieces).findLast(isSubmitted)?.began.at ?? 0);
  const calm = faults.all.flatMap(({ kind, injectAt, healAt }) =>
    effectsOf(kind).sparesLock || injectAt > to ? [] : healAt < to ? healAt : injectAt,
  );
  return { from: Math.min(to, Math.max(since, ...calm)), to };
};
