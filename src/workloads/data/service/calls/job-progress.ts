/**
 * Counts the jobs that web has enqueued, and the jobs that the workers have done. A role has done
 * its part of a job when it makes the write with which it ends in a usual call. For example, web
 * ends with LPUSH and the worker with UPDATE, so after two LPUSHes and one UPDATE a job is still to
 * come.
 *
 * `places` are the queries of a usual call, and `sent` is without background traffic.
 */

import { lastingWrites } from '../../../../history/call-effects.ts';
import type { Exchange } from '../../../../history/traffic.ts';
import type { CallQuery } from '../../../../model/stored/call-query.ts';
import { WEB_INSTANCES } from '../../../../model/workers.ts';

export const isByWeb = ({ by }: Exchange): boolean => WEB_INSTANCES.includes(by);

/** The writes that this worker, or web, makes in every call. Commits do not count. */
export const usualWritesOf = (
  places: readonly CallQuery[],
  worker: string | undefined,
): CallQuery[] =>
  places.filter(
    (place) =>
      place.worker === worker && place.writes && place.role !== 'commit' && !place.isFirstOnly,
  );

/** The shapes of those writes, as their queries have them. */
export const usualWriteShapesOf = (
  places: readonly CallQuery[],
  worker: string | undefined,
): string[] => usualWritesOf(places, worker).map(({ shape, followedBy = shape }) => followedBy);

/** The last of a role's usual writes, once for each time that the role has got that far. */
const finalWritesOf = (
  worker: string | undefined,
  sent: readonly Exchange[],
  places: readonly CallQuery[],
): Exchange[] => {
  const shapes = usualWriteShapesOf(places, worker);
  const lastShape = shapes.at(-1);
  const perCall = shapes.filter((shape) => shape === lastShape).length;
  return lastingWrites(sent)
    .filter((write) => write.shape === lastShape && isByWeb(write) === (worker === undefined))
    .toSorted((one, other) => one.line - other.line)
    .filter((_, index) => (index + 1) % perCall === 0);
};

const workersIn = (places: readonly CallQuery[]): string[] => [
  ...new Set(places.flatMap(({ worker }) => worker ?? [])),
];

/**
 * - `done`: web has enqueued jobs, and every worker has done its part of exactly that many.
 * - `awaited`: a worker has yet to begin or to acknowledge a job.
 * - `unknown`: the queries show neither, as when no job was enqueued.
 */
export type JobState = 'done' | 'awaited' | 'unknown';

export const jobStateIn = (sent: readonly Exchange[], places: readonly CallQuery[]): JobState => {
  const workers = workersIn(places);
  const enqueued = finalWritesOf(undefined, sent, places);
  const lastEnqueued = enqueued.at(-1);
  if (!lastEnqueued || workers.length === 0) return 'unknown';

  // A worker may also find work that web has not enqueued, so equal counts are not enough. Its last
  // final write must also come after the last job was enqueued.
  const hasDoneAll = (worker: string): boolean => {
    const finalWrites = finalWritesOf(worker, sent, places);
    return (
      finalWrites.length === enqueued.length && (finalWrites.at(-1)?.line ?? 0) > lastEnqueued.line
    );
  };
  if (workers.every(hasDoneAll)) return 'done';

  // A job may leave out any of its own writes, but its last command to the queue comes in any case.
  const owesAcknowledgement = (worker: string): boolean =>
    usualWritesOf(places, worker).at(-1)?.isQueue === true &&
    finalWritesOf(worker, sent, places).length < enqueued.length;
  return sent.every(isByWeb) || workers.some(owesAcknowledgement) ? 'awaited' : 'unknown';
};
