/**
 * Reads the lock of one working copy from its servers. A snapshot during a hold shows the lease,
 * also where the tap watches no key or a key has several holders. The record of the next holds
 * shows the lock.
 */

import { type Contract, contractOfClaim, hasOneHolder, isMutex } from '../../../model/contract.ts';
import { type LockTraits, PREFLIGHT_TTL } from '../../../model/custom-lock.ts';
import { UsageError } from '../../../model/errors.ts';
import type { EventOf, HistoryEvent } from '../../../model/event.ts';
import type { FoundLock } from '../../../model/found-lock.ts';
import { namesOfJob } from '../../../model/job-lock.ts';
import { type Millis, millis, type Nanos, nanos } from '../../../model/time.ts';
import { can } from '../../../model/topology.ts';
import { EVENTS_HINT, unreadableWorkLog } from '../../lock/preflight/application-found.ts';
import { expires, removedKeys, roundedLease } from '../../lock/preflight/observed-keys.ts';
import type { Keys } from '../../lock/preflight/server-inspector.ts';
import type { LockEntries } from '../../lock/preflight/shared-lock.ts';
import { findLock } from './find-lock.ts';
import type { RowScout } from './row-scout.ts';
import type { ServiceContext } from './watch-service.ts';

type Enter = EventOf<'enter'>;

const HOLD_LIMIT: Millis = 120_000;
const NEXT_HOLD_LIMIT: Millis = 5_000;
/** Lines with less time between them may have been buffered and written together. */
const SHORTEST_HOLD: Millis = 20;
const MOST_SNAPSHOTS = 5;
/** The watch of PostgreSQL begins during the first hold, and two whole ones must agree. */
const FURTHER_HOLDS = 3;

/** What the servers stored during one hold. */
interface Snapshot {
  readonly enter: Enter;
  readonly exitAt: Nanos;
  readonly keys: Keys;
  /** Only on Redis. */
  readonly data: readonly LockEntries[];
}

const holdAfter = async (
  { bed }: ServiceContext,
  since: Nanos,
  limit = NEXT_HOLD_LIMIT,
): Promise<Enter | undefined> => {
  const event = await bed.next(
    'its next hold',
    ({ type, at }) => type === 'enter' && at >= since,
    limit,
  );
  return event?.type === 'enter' ? event : undefined;
};

const endOf = async ({ bed, name }: ServiceContext, { op, key }: Enter): Promise<Nanos> => {
  const exit = await bed.next(
    'the end of its hold',
    (event) => event.type === 'exit' && event.op === op,
    HOLD_LIMIT,
  );
  if (exit) return exit.at;
  if (bed.unreadableWorkLine !== undefined) throw unreadableWorkLog(name, bed.unreadableWorkLine);
  throw new UsageError(
    `${name} wrote \`enter\` for ${key}, but no \`exit\` within ${HOLD_LIMIT / 1_000} s`,
    { hint: EVENTS_HINT },
  );
};

/**
 * A busy machine may read the servers only after a short hold has ended. Then a later hold is
 * tried.
 */
const snapshotOf = async (
  context: ServiceContext,
  scout: RowScout,
  enter: Enter,
  tries = MOST_SNAPSHOTS,
): Promise<Snapshot> => {
  const { bed, on } = context;
  const [keys, data] = await Promise.all([
    bed.servers.keys(),
    can(on, 'redis') ? bed.servers.entries() : undefined,
  ]);
  const readAt = bed.now;
  await scout.look(enter);
  const exitAt = await endOf(context, enter);
  const later =
    exitAt <= readAt + nanos(SHORTEST_HOLD) && tries > 1 && (await holdAfter(context, bed.now));
  return later
    ? snapshotOf(context, scout, later, tries - 1)
    : { enter, exitAt, keys, data: [...(data?.values() ?? [])] };
};

/**
 * A late snapshot shows only the rest of a lease. The watch shows all of it, if it follows the key.
 */
const longestLeaseOf = (key: string, keys: Keys, events: readonly HistoryEvent[]): Millis =>
  Math.max(
    ...(keys.get(key) ?? []).map(({ pttl = -1, lease = pttl }) => lease),
    ...events.flatMap((event) =>
      event.type === 'change' && event.key === key && !event.ephemeral ? (event.ttl ?? []) : [],
    ),
  );

/**
 * A job queue may store other keys that expire. The lock's lease is the one that the preflight
 * asked for, or else the longest.
 */
const leaseIn = async (
  { bed, askedTtl }: ServiceContext,
  { keys }: Snapshot,
  contract: Contract,
): Promise<Pick<LockTraits, 'ownTtl' | 'askedTtl'>> => {
  const expiring = [...keys.keys()].filter((key) => expires(keys, key));
  // A key stays while it has other holders, or for the rest of its period.
  const isRemoved = expiring.length > 0 && hasOneHolder(contract) && !contract.leader;
  const leases = (isRemoved ? await removedKeys(bed, expiring) : expiring).map(
    (key) => roundedLease(longestLeaseOf(key, keys, bed.events), askedTtl).ownTtl,
  );
  if (leases.length === 0) return { ownTtl: null };
  if (leases.includes(undefined)) return {};
  return {
    ownTtl: Math.max(...leases.map((lease) => lease ?? 0)),
    ...(askedTtl !== PREFLIGHT_TTL && { askedTtl }),
  };
};

const lockAfter = async (
  context: ServiceContext,
  since: Nanos,
  holds = FURTHER_HOLDS,
): Promise<FoundLock | undefined> => {
  const { bed, on, options, contract } = context;
  const next = await holdAfter(context, since);
  await bed.catchUp();
  const lock = findLock(bed.history.watch.run, {
    pattern: options.key,
    trustsNames: can(on, 'redis'),
  })?.lock;
  // Without a rival, a key that outlasts all holds may be the copy's own registration.
  if (lock && (lock.tenure !== 'term' || contract?.leader)) return lock;
  return next && holds > 1 ? lockAfter(context, await endOf(context, next), holds - 1) : undefined;
};

/**
 * A queue stores its jobs: the job that `who` names is a member of a list, or the next job was
 * waiting in the server's data during this one.
 */
const isFromQueue = (
  { enter, exitAt, data }: Snapshot,
  events: readonly HistoryEvent[],
): boolean => {
  const next = events.find(({ type, at }) => type === 'enter' && at >= exitAt);
  const stored = data.flatMap((ofNode) => [...ofNode]);
  const isMember = (name: string): boolean => stored.some(([place]) => place.endsWith(` ${name}`));
  const isStored = (name: string): boolean =>
    isMember(name) || stored.some(([place, value]) => `${place} ${value}`.includes(`"${name}"`));
  return (
    namesOfJob(enter).some(isMember) ||
    (next?.type === 'enter' && next.key !== enter.key && isStored(next.key))
  );
};

export type LockFacts = Omit<LockTraits, 'key' | 'extends' | 'sameValue' | 'fenced'>;

/**
 * Reads the holds from `since` on. Undefined if the servers store no key during a hold.
 * @throws UsageError for a mistake in its lines
 */
export const readLock = async (
  context: ServiceContext,
  scout: RowScout,
  since: Nanos,
): Promise<LockFacts | undefined> => {
  const { bed, name } = context;
  const first = await holdAfter(context, since, HOLD_LIMIT);
  if (!first) return undefined;
  const snapshot = await snapshotOf(context, scout, first);
  const jobDuration = Math.ceil(millis(snapshot.exitAt - snapshot.enter.at));
  if (jobDuration < SHORTEST_HOLD) {
    throw new UsageError(`${name} wrote \`enter\` and \`exit\` within ${jobDuration} ms`, {
      hint: 'Write each line at once, without a buffer. Let a piece of work take a few seconds, so that faults can happen during it.',
    });
  }
  if (snapshot.keys.size === 0) return undefined;
  const claims = bed.events.flatMap((event) =>
    event.type === 'enter' ? contractOfClaim(event) : [],
  );
  const contract: Contract = Object.assign({}, ...claims, context.contract);
  // Turns can be inferred only for a key with one holder.
  const isExclusive = hasOneHolder(contract);
  const [lease, foundLock] = await Promise.all([
    leaseIn(context, snapshot, contract),
    isExclusive && lockAfter(context, snapshot.exitAt),
  ]);
  const queue = isExclusive && isFromQueue(snapshot, bed.events) && { isQueue: true as const };
  return {
    word: first.key,
    jobDuration,
    ...(!isMutex(contract) && { contract }),
    ...lease,
    ...queue,
    ...(foundLock && { foundLock: { ...foundLock, ...queue } }),
  };
};
