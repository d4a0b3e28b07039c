/**
 * Counts the jobs that web has enqueued, and those that the workers have done. Each shows in the
 * last write that its role makes in a usual call. For example, web ends with LPUSH and the worker
 * with UPDATE, so after two LPUSHes and one UPDATE a job is still to come.
 *
 * `places` are the queries of a usual call, and `sent` is without background traffic.
 */

import { lastingWrites } from '../../../history/call-effects.ts';
import type { Exchange } from '../../../history/traffic.ts';
import type { CallRequest } from '../../../model/data.ts';
import { WEB_INSTANCES } from '../../../model/workers.ts';

const isByWeb = ({ by }: Exchange): boolean => WEB_INSTANCES.includes(by);

/** The writes that this worker, or web, makes in every call. A commit has none of its own. */
export const usualWritesOf = (
  places: readonly CallRequest[],
  worker: string | undefined,
): CallRequest[] =>
  places.filter(
    (at) => at.worker === worker && at.writes && at.role !== 'commit' && !at.isFirstOnly,
  );

/** The writes with which a role has come to the end of its usual writes, one for each time. */
const endsOf = (
  worker: string | undefined,
  sent: readonly Exchange[],
  places: readonly CallRequest[],
): Exchange[] => {
  const shapes = usualWritesOf(places, worker).map(({ shape, followedBy = shape }) => followedBy);
  const last = shapes.at(-1);
  const perCall = shapes.filter((shape) => shape === last).length;
  return lastingWrites(sent)
    .filter((write) => write.shape === last && isByWeb(write) === (worker === undefined))
    .toSorted((one, other) => one.line - other.line)
    .filter((_, index) => (index + 1) % perCall === 0);
};

const workersIn = (places: readonly CallRequest[]): string[] => [
  ...new Set(places.flatMap(({ worker }) => worker ?? [])),
];

/** Whether web has enqueued a job, and no worker has sent anything yet. */
export const isJobDue = (sent: readonly Exchange[], places: readonly CallRequest[]): boolean =>
  workersIn(places).length > 0 && sent.every(isByWeb) && endsOf(undefined, sent, places).length > 0;

/**
 * Whether web has enqueued jobs, and every worker has done its part of exactly that many. A worker
 * may also find work that nobody has enqueued, so the last job must have ended after it was enqueued.
 */
export const areJobsDone = (sent: readonly Exchange[], places: readonly CallRequest[]): boolean => {
  const enqueued = endsOf(undefined, sent, places);
  const last = enqueued.at(-1);
  const done = workersIn(places).map((worker) => endsOf(worker, sent, places));
  return (
    last !== undefined &&
    done.length > 0 &&
    done.every((ends) => ends.length === enqueued.length && (ends.at(-1)?.line ?? 0) > last.line)
  );
};

/**
 * Whether a worker has yet to acknowledge a job that web has enqueued. A job may leave out any of
 * its own writes, but its last command to the queue comes in any case.
 */
export const isJobUnacknowledged = (
  sent: readonly Exchange[],
  places: readonly CallRequest[],
): boolean =>
  workersIn(places).some(
    (worker) =>
      usualWritesOf(places, worker).at(-1)?.isQueue &&
      endsOf(worker, sent, places).length < endsOf(undefined, sent, places).length,
  );
