/** Finds the traits of a self-driven program: it does one job, and the servers show the lease of its lock. */

import { type Contract, contractOfClaim, hasOneHolder, isMutex } from '../../../model/contract.ts';
import type { LockTraits } from '../../../model/custom-lock.ts';
import { UsageError } from '../../../model/errors.ts';
import type { EventOf } from '../../../model/event.ts';
import { processOf } from '../../../model/life.ts';
import { type Millis, millis, nanos } from '../../../model/time.ts';
import { can, type TopologyKind } from '../../../model/topology.ts';
import { expires, leaseOf, noKeyFound, removedKeys } from '../../preflight/observed-keys.ts';
import { FIRST_COPY, type PreflightBed } from '../../preflight/preflight-bed.ts';
import type { Keys } from '../../preflight/server-inspector.ts';
import { jobLocksOf, type SeenJob } from './job-locks.ts';

const WORK_LIMIT: Millis = 120_000;

/** Lines with less time between them may have been buffered and written together. */
const SHORTEST_WORK: Millis = 20;

const FORMAT = 'Write one line for each, such as {"who":"c1/job-7","type":"enter","key":"job-7"}, and one with "exit" before the release.';

const MOST_JOBS = 5;
const ANOTHER_JOB_LIMIT: Millis = 5_000;

export const unreadableWorkLog = (name: string, line: string): UsageError =>
  new UsageError(`${name} wrote a line to REDLOCK_CHAOS_EVENTS that cannot be read: ${line.slice(0, 200)}`, { hint: FORMAT });

/** A job queue may store other keys that expire. The lock's lease is the one that the preflight asked for, or else the longest. */
const leaseOfWork = async (bed: PreflightBed, held: Keys, contract: Contract): Promise<Pick<LockTraits, 'ownTtl'>> => {
  const expiringKeys = [...held.keys()].filter((key) => expires(held, key));
  // A key stays while it has other holders, or for the rest of its period.
  const isRemoved = hasOneHolder(contract) && !contract.leader;
  const leases = (isRemoved ? await removedKeys(bed, expiringKeys) : expiringKeys).map((key) => leaseOf([held], key));
  if (leases.length === 0) return { ownTtl: null };
  return leases.find(({ ownTtl }) => ownTtl === undefined) ?? { ownTtl: Math.max(...leases.map(({ ownTtl }) => ownTtl ?? 0)) };
};

interface WatchedJob extends SeenJob {
  /** The job lasted until the servers had been read. */
  readonly isWhole: boolean;
}

const watchJob = async (bed: PreflightBed, name: string, on: TopologyKind, enter: EventOf<'enter'>): Promise<WatchedJob> => {
  const { writer, key, op } = enter;
  const events = await bed.servers.keyEvents();
  const [held, stored] = await Promise.all([bed.servers.keys(), can(on, 'redis') ? bed.servers.entries() : undefined]);
  const readAt = bed.now;
  const exit = await bed.next(
    'the `exit` of a job',
    (event) => event.type === 'exit' && event.writer === writer && event.op === op,
    WORK_LIMIT,
  );
  if (!exit) {
    if (bed.unreadableWorkLine !== undefined) throw unreadableWorkLog(name, bed.unreadableWorkLine);
    throw new UsageError(`${name} wrote \`enter\` for ${key}, but no \`exit\` within ${WORK_LIMIT / 1_000} s`, { hint: FORMAT });
  }
  return { enter, exitAt: exit.at, held, entries: [...(stored?.values() ?? [])], events, isWhole: exit.at > readAt + nanos(SHORTEST_WORK) };
};

/** A busy machine may read the servers only after a short job has ended. Then a later job is watched. */
const watchWholeJob = async (bed: PreflightBed, name: string, on: TopologyKind, first: EventOf<'enter'>): Promise<WatchedJob> => {
  let job = await watchJob(bed, name, on, first);
  for (let watched = 1; !job.isWhole && watched < MOST_JOBS; watched += 1) {
    const since = bed.now;
    const enter = await bed.next('another job', (event) => event.type === 'enter' && event.at >= since, ANOTHER_JOB_LIMIT);
    if (enter?.type !== 'enter') break;
    job = await watchJob(bed, name, on, enter);
  }
  return job;
};

export const observeJob = async (
  bed: PreflightBed,
  name: string,
  on: TopologyKind,
  first: EventOf<'enter'>,
  stated?: Contract,
): Promise<LockTraits> => {
  if (processOf(first.writer) !== FIRST_COPY)
    throw new UsageError(`${name} calls itself ${processOf(first.writer)} in REDLOCK_CHAOS_EVENTS, but its name is ${FIRST_COPY}`, {
      hint: 'Begin `who` with the value of CONTENDER, as in c1/job-7.',
    });
  const job = await watchWholeJob(bed, name, on, first);
  const jobDuration = Math.ceil(millis(job.exitAt - job.enter.at));
  if (jobDuration < SHORTEST_WORK)
    throw new UsageError(`${name} wrote \`enter\` and \`exit\` within ${jobDuration} ms`, {
      hint: 'Write each line at once, without a buffer. Let a piece of work take a few seconds, so that faults can happen during it.',
    });
  if (job.held.size === 0) throw noKeyFound(name, on);
  const claims = bed.events.flatMap((event) => (event.type === 'enter' ? contractOfClaim(event) : []));
  const contract: Contract = Object.assign({}, ...claims, stated);
  // A key with several holders does not show the lease of one job.
  const jobLocksIn = () => (hasOneHolder(contract) ? jobLocksOf(bed, job) : { jobLock: null });
  const [lease, jobLocks] = await Promise.all([leaseOfWork(bed, job.held, contract), can(on, 'redis') ? jobLocksIn() : undefined]);
  return {
    word: first.key,
    key: '',
    extends: false,
    sameValue: false,
    fenced: false,
    jobDuration,
    ...(!isMutex(contract) && { contract }),
    ...lease,
    ...(lease.ownTtl !== null && jobLocks),
  };
};
