/** Tells who fetches a request's job from a server with a replica, in the trial `lost-write`. */

import { isPollWithWork } from '../../../../history/background.ts';
import { hasSucceeded } from '../../../../history/call-queries.ts';
import type { Exchange } from '../../../../history/traffic.ts';
import { isBlockingRead } from '../../../../model/conversation.ts';
import type { CallProfile } from '../../../../model/stored/call-profile.ts';
import type { CallQuery } from '../../../../model/stored/call-query.ts';
import type { Nanos } from '../../../../model/time.ts';
import type { Poller } from '../../../../model/trap.ts';
import type { AppCall } from '../../service/calls/calls.ts';
import type { DataBed } from '../../service/calls/data-bed.ts';
import { usualWritesOf } from '../../service/calls/job-progress.ts';
import { namesIn } from '../../service/rows/data-access.ts';
import { replicatedIn } from './forgotten.ts';

const sentToReplicated = (bed: DataBed, instance: string, from: Nanos): Exchange[] =>
  bed.sentBy(instance, from).filter(replicatedIn(bed));

/** A subscription is none: a worker may listen for cancellations, and still poll for its jobs. */
const blockingReadsOf = (bed: DataBed, instance: string): Exchange[] =>
  sentToReplicated(bed, instance, 0).filter(isBlockingRead);

/**
 * The workers that take jobs from a queue on such a server, and never wait for one in a blocking read.
 * A relay that finds its work in a database only fills that queue.
 */
export const pollersAmong = (
  bed: DataBed,
  { requests: places, jobPolls = [] }: CallProfile,
): Poller[] =>
  bed.workers.flatMap((instance) => {
    const isOwn = (query: Pick<CallQuery, 'node' | 'worker'>): boolean =>
      replicatedIn(bed)(query) && query.worker === bed.workerOf(instance);
    const polls = jobPolls.filter(isOwn).map(({ shape }) => shape);
    const hasKnownPolls = jobPolls.some(({ worker }) => worker === bed.workerOf(instance));
    const usesQueue = hasKnownPolls
      ? polls.length > 0
      : places.some((place) => place.isQueue && isOwn(place));
    return usesQueue && blockingReadsOf(bed, instance).length === 0 ? { instance, polls } : [];
  });

/** Whether one of these writes is to a key or table in which an idle instance looks for work. */
export const enqueuesJob = (
  bed: DataBed,
  writes: readonly Exchange[],
  { queues = [], idleKeys = [] }: CallProfile,
): boolean => {
  const awaited = bed.instances.flatMap((instance) => blockingReadsOf(bed, instance));
  const watched = [...queues, ...idleKeys, ...awaited.flatMap(namesIn)];
  return writes.flatMap(namesIn).some((name) => watched.includes(name));
};

/** Whether each role that has a part in the request's job has turned to the new primary. */
export const haveWorkersReturned = (
  bed: DataBed,
  { requests: places }: CallProfile,
  promotedAt: Nanos,
): boolean => {
  const usesServer = (role: string, since: Nanos): boolean =>
    bed.workers
      .filter((instance) => bed.workerOf(instance) === role)
      .flatMap((instance) => sentToReplicated(bed, instance, since))
      .some(({ listens, reply, traits }) => traits.use !== 'chatter' && (listens || reply));
  const roles = new Set(places.flatMap(({ worker }) => worker ?? []));
  return roles.values().every((role) => usesServer(role, promotedAt) || !usesServer(role, 0));
};

/**
 * Whether a worker shows any sign of this call's job: it has fetched something from the job's queue,
 * or has made a write of a usual job. The keys must match too, since a worker that connects again
 * reads and writes keys of its own with the same commands.
 * @param enqueuing the writes of the call that the failover has forgotten
 */
export const hasWorkerTakenJob = (
  bed: DataBed,
  call: AppCall,
  request: CallProfile,
  enqueuing: readonly Exchange[],
): boolean =>
  call.queries().some((query) => {
    const worker = bed.workerOf(query.by);
    if (worker === undefined) return false;
    const namesAny = (names: readonly string[] = []): boolean =>
      namesIn(query).some((name) => names.includes(name));
    const hasFetched = isBlockingRead(query) ? hasSucceeded(query) : isPollWithWork(query, request);
    if (hasFetched && namesAny(enqueuing.flatMap(namesIn))) return true;
    return usualWritesOf(request.requests, worker).some(
      ({ shape, followedBy = shape, touches }) => followedBy === query.shape && namesAny(touches),
    );
  });
