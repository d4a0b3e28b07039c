/**
 * Reads an application's lock and lease from its servers while one instance works. If that
 * succeeds, the slower experiments are not needed.
 *
 * A reading of the servers during a hold shows the lease, even for keys whose changes are not being
 * recorded, and for a lock with several holders. The recorded changes during the next holds then
 * show which key is the lock.
 */

import { contractOfClaim, hasOneHolder, isMutex } from '../../../model/contract.ts';
import { type LockTraits, PREFLIGHT_TTL } from '../../../model/custom-lock.ts';
import { UsageError } from '../../../model/errors.ts';
import type { EventOf, HistoryEvent } from '../../../model/event.ts';
import { namesOfJob } from '../../../model/job-lock.ts';
import { AS_REQUESTED, encodeLease, fixedAt, NO_LEASE } from '../../../model/lease.ts';
import type { Contract } from '../../../model/stored/contract.ts';
import type { FoundLock } from '../../../model/stored/found-lock.ts';
import { type Millis, millisToNanos, type Nanos, nanosToMillis } from '../../../model/time.ts';
import { hasAbility } from '../../../model/topology.ts';
import { expires, observedLeaseOf, removedKeys } from '../../lock/preflight/observed-keys.ts';
import { EVENTS_HINT, unreadableWorkLog } from '../../lock/preflight/outcome.ts';
import type { Keys } from '../../lock/preflight/server-inspector.ts';
import type { LockEntries } from '../../lock/preflight/shared-lock.ts';
import type { LockFacts } from './describe-lock.ts';
import { findLock } from './find-lock.ts';
import type { RowScout } from './row-scout.ts';
import type { ServiceContext } from './watch-service.ts';

type Enter = EventOf<'enter'>;

const HOLD_LIMIT: Millis = 120_000;
const NEXT_HOLD_LIMIT: Millis = 5_000;
/**
 * An `enter` and an `exit` with less time between them may have been buffered and written together.
 */
const SHORTEST_HOLD: Millis = 20;
const MOST_READINGS = 5;
/**
 * How many more holds may be needed to find the lock. On PostgreSQL, recording begins only during
 * the first hold, and two complete holds must agree.
 */
const FURTHER_HOLDS = 3;

/** What the servers stored during one hold. */
interface Reading {
  readonly enter: Enter;
  readonly exitAt: Nanos;
  /** The keys that may be a lock, each with its state on every server that has it. */
  readonly keys: Keys;
  /** Everything that each server stores. It is read only on Redis, and is empty elsewhere. */
  readonly data: readonly LockEntries[];
}

const awaitHoldAfter = ({ bed }: ServiceContext, since: Nanos, limit = NEXT_HOLD_LIMIT) =>
  bed.nextEnter('its next hold', ({ at }) => at >= since, limit);

const awaitExit = async ({ bed, name }: ServiceContext, { op, key }: Enter): Promise<Nanos> => {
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
 * Reads the servers during this hold, and waits for its end. On a busy machine, a short hold may
 * have ended before they were read. A later hold is tried then.
 */
const takeReading = async (
  context: ServiceContext,
  scout: RowScout,
  enter: Enter,
  triesLeft = MOST_READINGS,
): Promise<Reading> => {
  const { bed, on: topology } = context;
  const [keys, data] = await Promise.all([
    bed.servers.keys(),
    hasAbility(topology, 'redis') ? bed.servers.entries() : undefined,
  ]);
  const readAt = bed.now;
  // PostgreSQL reports no changes by itself. So the rows that may be the lock are watched from now
  // on.
  await scout.look(enter);
  const exitAt = await awaitExit(context, enter);
  const mayHaveMissedHold = exitAt <= readAt + millisToNanos(SHORTEST_HOLD);
  const later = mayHaveMissedHold && triesLeft > 1 && (await awaitHoldAfter(context, bed.now));
  return later
    ? takeReading(context, scout, later, triesLeft - 1)
    : { enter, exitAt, keys, data: [...(data?.values() ?? [])] };
};

/**
 * A job queue may store other keys that expire. The lock's lease is the one that the preflight
 * asked for, or else the longest.
 */
const leaseIn = async (
  { bed, askedTtl }: ServiceContext,
  { keys }: Reading,
  contract: Contract,
): Promise<Pick<LockTraits, 'ownTtl' | 'askedTtl'>> => {
  const expiring = [...keys.keys()].filter((key) => expires(keys, key));
  // An ordinary lock is one of the keys that go away at the release. That does not identify a
  // leader's key, one with other holders, or one that stays for the rest of its period.
  const isRemovedAtRelease = expiring.length > 0 && hasOneHolder(contract) && !contract.leader;
  const lockKeys = isRemovedAtRelease ? await removedKeys(bed, expiring) : expiring;
  // An `ephemeral` change belongs to a session, and shows no lease of the key.
  const changes = bed.events.filter((event) => event.type === 'change' && !event.ephemeral);
  const leases = lockKeys.map((key) => observedLeaseOf([keys], key, changes, askedTtl));
  if (leases.length === 0) return encodeLease(NO_LEASE);
  if (leases.some(({ kind }) => kind === 'requested')) return encodeLease(AS_REQUESTED);
  const longest = Math.max(...leases.map((lease) => (lease.kind === 'fixed' ? lease.length : 0)));
  return {
    ...encodeLease(fixedAt(longest)),
    // The program may compute its lease from the one asked for, so later runs must ask for the
    // same.
    ...(askedTtl !== PREFLIGHT_TTL && { askedTtl }),
  };
};

/** Watches further holds until their record shows the lock. Undefined if it does not. */
const findLockAfter = async (
  context: ServiceContext,
  since: Nanos,
  holdsLeft = FURTHER_HOLDS,
): Promise<FoundLock | undefined> => {
  const { bed, on: topology, options, contract } = context;
  const next = await awaitHoldAfter(context, since);
  await bed.catchUp();
  const lock = findLock(bed.run, {
    pattern: options.key,
    isAlone: true,
    // Only one instance is running, so no rival can confirm a key. On Redis, a key that is named
    // after the work, such as `lock:order-7` for `order-7`, is accepted without that.
    trustsNames: hasAbility(topology, 'redis'),
  })?.lock;
  // A key that outlasts all holds (the tenure `term`) may only be the instance's own registration.
  // Without a second instance, it counts only if the user has said that there is a leader.
  if (lock && (lock.tenure !== 'term' || contract?.leader)) return lock;
  return next && holdsLeft > 1
    ? findLockAfter(context, await awaitExit(context, next), holdsLeft - 1)
    : undefined;
};

/**
 * Whether the work comes from a job queue on these servers. It does if the present job is a member
 * of a list or set there, or if the next job was already stored there during this one.
 */
const isFromQueue = (
  { enter, exitAt, data }: Reading,
  events: readonly HistoryEvent[],
): boolean => {
  const next = events.find(({ type, at }) => type === 'enter' && at >= exitAt);
  const stored = data.flatMap((ofNode) => [...ofNode]);
  // A member of a list or set is stored under its key, a space, and the member itself.
  const isMember = (name: string): boolean =>
    stored.some(([entryName]) => entryName.endsWith(` ${name}`));
  const isStored = (name: string): boolean =>
    isMember(name) ||
    stored.some(([entryName, value]) => `${entryName} ${value}`.includes(`"${name}"`));
  // For the holder `c1/job-7`, the names of the job are `job-7` and `7`.
  return (
    namesOfJob(enter).some(isMember) ||
    (next?.type === 'enter' && next.key !== enter.key && isStored(next.key))
  );
};

/**
 * Reads the holds from `since` on. Undefined if the servers store no key during a hold.
 * @throws UsageError if the application's `exit` is missing or unreadable, or follows its `enter`
 *   at once
 */
export const readLock = async (
  context: ServiceContext,
  scout: RowScout,
  since: Nanos,
): Promise<LockFacts | undefined> => {
  const { bed, name } = context;
  const first = await awaitHoldAfter(context, since, HOLD_LIMIT);
  if (!first) return undefined;
  const reading = await takeReading(context, scout, first);
  const jobDuration = Math.ceil(nanosToMillis(reading.exitAt - reading.enter.at));
  if (jobDuration < SHORTEST_HOLD) {
    throw new UsageError(`${name} wrote \`enter\` and \`exit\` within ${jobDuration} ms`, {
      hint: 'Write each line at once, without a buffer. Let a piece of work take a few seconds, so that faults can happen during it.',
    });
  }
  if (reading.keys.size === 0) return undefined;
  // In the events file, a holder may state that it takes a permit or a shared lock.
  const claims = bed.events.flatMap((event) =>
    event.type === 'enter' ? contractOfClaim(event) : [],
  );
  // The user's options come last, and so win.
  const contract: Contract = Object.assign({}, ...claims, context.contract);
  // The lock's key is searched for only if it has one holder at a time. With several holders, later
  // runs could not tell which of its queries are attempts and which are releases.
  const isExclusive = hasOneHolder(contract);
  const [lease, foundLock] = await Promise.all([
    leaseIn(context, reading, contract),
    isExclusive && findLockAfter(context, reading.exitAt),
  ]);
  const queueTrait = isExclusive && isFromQueue(reading, bed.events) && { isQueue: true as const };
  return {
    word: first.key,
    jobDuration,
    ...(!isMutex(contract) && { contract }),
    ...lease,
    ...queueTrait,
    ...(foundLock && { foundLock: { ...foundLock, ...queueTrait } }),
  };
};
