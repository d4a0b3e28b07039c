/**
 * Compares readings of the servers, to find out which key belongs to the user's lock and how long
 * its lease is.
 */

import { type LockTraits, PREFLIGHT_TTL } from '../../../model/custom-lock.ts';
import { pause } from '../../../model/deadline.ts';
import { UsageError } from '../../../model/errors.ts';
import { type EventOf, FOR_EVER, type HistoryEvent } from '../../../model/event.ts';
import { AS_REQUESTED, encodeLease, fixedAt, type Lease, NO_LEASE } from '../../../model/lease.ts';
import { type Millis, millisToNanos } from '../../../model/time.ts';
import { RECORDING_LAG } from '../../../model/tolerances.ts';
import { ARRANGEMENTS, type TopologyKind } from '../../../model/topology.ts';
import { clientsOf } from '../../../servers/kinds.ts';
import type { LockSession } from '../../../servers/server.ts';
import { FIRST_INSTANCE, type PreflightBed } from './preflight-bed.ts';
import type { Keys } from './server-inspector.ts';

/** A release shows on the servers within this time. */
export const RELEASE_LIMIT: Millis = 5_000;
const KEY_POLL_INTERVAL: Millis = 20;

/**
 * A reading has a key's state on each server that stores it. This function and the next three look
 * only at the first of those servers.
 */
export const valueIn = (keys: Keys, key: string): string | undefined => keys.get(key)?.[0]?.value;

/** Everything that the key stores, including the times that a renewal changes. */
export const contentIn = (keys: Keys, key: string): string | undefined =>
  keys.get(key)?.[0]?.content ?? valueIn(keys, key);

/** Infinite for a key that is missing or never expires. */
export const remainingTtl = (keys: Keys, key: string): Millis => {
  const { pttl = FOR_EVER } = keys.get(key)?.[0] ?? {};
  return pttl === FOR_EVER ? Number.POSITIVE_INFINITY : pttl;
};

export const expires = (keys: Keys, key: string): boolean => (keys.get(key)?.[0]?.pttl ?? -1) >= 0;

/** The error for a program whose lock is not on the servers that the faults would hit. */
export const noKeyFound = (name: string, on: TopologyKind): UsageError => {
  const { defaultAddress, variable } = clientsOf(on) ?? {};
  return new UsageError(
    `${name} reported that it had the lock, but there was no key on any server (${ARRANGEMENTS[on].words})`,
    {
      hint: `Does it use another server, such as ${defaultAddress}? ${variable} has the right address.`,
    },
  );
};

/**
 * Picks the lock's key from those that the release has changed, since a program may store other
 * things too. It prefers the key with the printed name, then a key that expires, and then a key
 * that contains that name.
 */
export const keyOfLock = (printedName: string, held: Keys, released: readonly string[]): string => {
  const score = (key: string): number =>
    Number(key === printedName) * 4 +
    Number(expires(held, key)) * 2 +
    Number(key.includes(printedName));
  // Of equally good keys, the one that expires first wins. A database row may store several times,
  // and the earliest ends the lease.
  const compare = (a: string, b: string): number =>
    score(b) - score(a) ||
    Math.sign(remainingTtl(held, a) - remainingTtl(held, b)) ||
    a.localeCompare(b);
  return released.toSorted(compare)[0] ?? '';
};

/**
 * The latest recorded removal of a key that contains the printed name, or else of any key. It shows
 * a key that was gone before a reading could.
 */
export const lastRemoval = async (
  bed: PreflightBed,
  printedName: string,
): Promise<EventOf<'change'> | undefined> => {
  await bed.catchUp();
  const removals = bed.events.flatMap((event) =>
    event.type === 'change' && ['deleted', 'expired'].includes(event.what) ? event : [],
  );
  return removals.findLast(({ key }) => key.includes(printedName)) ?? removals.at(-1);
};

export const hasExpired = async (bed: PreflightBed, printedName: string): Promise<boolean> =>
  (await lastRemoval(bed, printedName))?.what === 'expired';

/**
 * Polls the servers until the condition is true of some of these keys, and returns those. The
 * result is empty if that takes too long.
 */
const awaitKeys = async (
  bed: PreflightBed,
  keys: readonly string[],
  condition: (reading: Keys, key: string) => boolean,
): Promise<readonly string[]> => {
  for (const end = bed.now + millisToNanos(RELEASE_LIMIT); bed.now < end;) {
    const reading = await bed.servers.keys();
    const matching = keys.filter((key) => condition(reading, key));
    if (matching.length > 0) return matching;
    await pause(KEY_POLL_INTERVAL);
  }
  return [];
};

/** Waits until one or more of these keys are gone, or have a new value. */
export const releasedKeys = (
  bed: PreflightBed,
  held: Keys,
  keys: readonly string[],
): Promise<readonly string[]> =>
  awaitKeys(bed, keys, (reading, key) => contentIn(reading, key) !== contentIn(held, key));

export const removedKeys = (
  bed: PreflightBed,
  keys: readonly string[],
): Promise<readonly string[]> => awaitKeys(bed, keys, (reading, key) => !reading.has(key));

/**
 * Derives the lease from the longest time to live that was seen, which is negative for a key that
 * never expires. The servers show only what is left a moment after the grant. Libraries use round
 * numbers, so the lease is rounded up to 100 ms, or taken for the requested one if it is just
 * below. For example, if 7,000 ms were asked for, 6,950 is the requested lease, and 2,950 is a
 * fixed one of 3,000 ms.
 */
export const roundedLease = (longestTtl: Millis, asked = PREFLIGHT_TTL): Lease => {
  const neverExpires = longestTtl < 0;
  if (neverExpires) return NO_LEASE;
  const isAsAsked = longestTtl <= asked && longestTtl > asked - Math.min(900, asked / 4);
  return isAsAsked ? AS_REQUESTED : fixedAt(Math.ceil(longestTtl / 100) * 100);
};

/**
 * The lease that these readings show. Some servers report its full length (`lease`), and the others
 * only what is left of it (`pttl`). The recorded changes among `events` show all of it.
 */
export const observedLeaseOf = (
  readings: readonly Keys[],
  key: string,
  events: readonly HistoryEvent[] = [],
  asked = PREFLIGHT_TTL,
): Lease => {
  const states = readings.flatMap((keys) => keys.get(key) ?? []);
  const recorded = events.flatMap((event) =>
    event.type === 'change' && event.key === key ? (event.ttl ?? []) : [],
  );
  const read = states.map(({ pttl = FOR_EVER, lease = pttl }) => lease);
  return roundedLease(Math.max(...read, ...recorded), asked);
};

/** The changes of this key up to the start of a hold. The last of them belong to its grant. */
export const changesUntil = (
  { events }: PreflightBed,
  key: string,
  enter: Pick<HistoryEvent, 'at'>,
): EventOf<'change'>[] =>
  events.flatMap((event) =>
    event.type === 'change' && event.key === key && event.at <= enter.at + RECORDING_LAG
      ? event
      : [],
  );

/**
 * The lease of this instance. On a busy machine, a reading comes seconds after the grant, and
 * alone it would show a lease that is too short.
 */
export const leaseOfInstance = async (
  bed: PreflightBed,
  readings: readonly Keys[],
  key: string,
  { instance = FIRST_INSTANCE, since = 0, asked = PREFLIGHT_TTL } = {},
): Promise<Lease> => {
  await bed.catchUp();
  const grants = bed.events
    .filter(({ type, writer, at }) => type === 'enter' && writer === instance && at >= since)
    .flatMap((enter) => changesUntil(bed, key, enter).findLast(({ ttl }) => ttl) ?? []);
  return observedLeaseOf(readings, key, grants, asked);
};

/** A holder that renews its session does so before this share of the session's time is over. */
const RENEWAL_SHARE = 0.75;
const RENEWAL_LIMIT: Millis = 60_000;
const SESSION_POLL_INTERVAL: Millis = 250;

/**
 * The lease of a lock that belongs to a session. If the servers count renewals, this waits to see
 * whether the holder sends one. On other servers, the connection itself keeps the session alive.
 */
export const leaseOfSession = async (
  bed: PreflightBed,
  key: string,
  { ttl, delay, renewals }: LockSession,
): Promise<Pick<LockTraits, 'ownTtl' | 'delay' | 'renews'>> => {
  const lockDelay = delay > 0 ? { delay } : {};
  if (ttl === undefined) return { ...encodeLease(NO_LEASE), ...lockDelay };
  const isKeptAliveByConnection = renewals === undefined;
  let renews = isKeptAliveByConnection;
  const limit = Math.min(RENEWAL_LIMIT, RENEWAL_SHARE * ttl);
  for (let waited = 0; !renews && waited < limit; waited += SESSION_POLL_INTERVAL) {
    await bed.rest(SESSION_POLL_INTERVAL, 'its holder to renew its session');
    const session = await bed.servers.session(key);
    if (!session) break;
    renews = (session.renewals ?? 0) > (renewals ?? 0);
  }
  const lease = ttl === PREFLIGHT_TTL ? AS_REQUESTED : fixedAt(ttl);
  return { ...encodeLease(lease), ...lockDelay, ...(renews && { renews }) };
};

export const changedKeys = (before: Keys, after: Keys): string[] =>
  [...after.keys()].filter((key) => contentIn(before, key) !== contentIn(after, key));
