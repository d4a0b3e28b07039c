/** Finds out from the servers which key a custom lock has, and how long its lease is. */
import { type LockTraits, PREFLIGHT_TTL } from '../../../model/custom-lock.ts';
import { pause } from '../../../model/deadline.ts';
import { UsageError } from '../../../model/errors.ts';
import { type EventOf, FOR_EVER, type HistoryEvent } from '../../../model/event.ts';
import { type Millis, nanos } from '../../../model/time.ts';
import { ARRANGEMENTS, type TopologyKind } from '../../../model/topology.ts';
import { clientsOf } from '../../../servers/kinds.ts';
import type { LockSession } from '../../../servers/server.ts';
import type { PreflightBed } from './preflight-bed.ts';
import type { EventsByNode, Keys } from './server-inspector.ts';

export const RELEASE_LIMIT: Millis = 5_000;
const KEY_INTERVAL: Millis = 20;

export const valueIn = (keys: Keys, key: string): string | undefined => keys.get(key)?.[0]?.value;

/** Everything that the key stores, including the times that a renewal changes. */
export const contentIn = (keys: Keys, key: string): string | undefined =>
  keys.get(key)?.[0]?.content ?? valueIn(keys, key);

export const remainingTtl = (keys: Keys, key: string): Millis => {
  const { pttl = FOR_EVER } = keys.get(key)?.[0] ?? {};
  return pttl === FOR_EVER ? Number.POSITIVE_INFINITY : pttl;
};

export const expires = (keys: Keys, key: string): boolean => (keys.get(key)?.[0]?.pttl ?? -1) >= 0;

/**
 * The lock uses its servers, and no single key there shows its holder. It is started again, and
 * tested by its behaviour.
 */
export class UnseenLock extends Error {}

export const noKeyFound = (name: string, on: TopologyKind): UsageError => {
  const { defaultAddress, variable, unseenHint } = clientsOf(on) ?? {};
  return new UsageError(
    `${name} reported that it had the lock, but there was no key on any server (${ARRANGEMENTS[on].words})`,
    {
      hint: `Does it use another server, such as ${defaultAddress}? ${variable} has the right address.${unseenHint ? ` ${unseenHint}` : ''}`,
    },
  );
};

/**
 * A program may store other things beside its lock. Of the keys that it released, the lock's key is
 * the one that is called like the lock, or else one with a lease.
 */
export const keyOfLock = (word: string, held: Keys, released: readonly string[]): string => {
  const score = (key: string): number =>
    Number(key === word) * 4 + Number(expires(held, key)) * 2 + Number(key.includes(word));
  // A database row may have several times: the earliest ends the lease.
  const compare = (one: string, other: string): number =>
    score(other) - score(one) ||
    Math.sign(remainingTtl(held, one) - remainingTtl(held, other)) ||
    one.localeCompare(other);
  return released.toSorted(compare)[0] ?? '';
};

const REMOVAL_WORDS: Readonly<Record<string, string>> = { del: 'been deleted', expired: 'expired' };

/** The latest removal of a key: one that contains the lock's word, or else any. */
const removalIn = (word: string, events: EventsByNode) => {
  const removals = [...events].flatMap(([node, all]) =>
    all.flatMap(({ key, what }) =>
      REMOVAL_WORDS[what] ? [{ node, key, how: REMOVAL_WORDS[what] }] : [],
    ),
  );
  return removals.findLast(({ key }) => key.includes(word)) ?? removals.at(-1);
};

export const hasExpired = (word: string, events: EventsByNode): boolean =>
  removalIn(word, events)?.how === REMOVAL_WORDS['expired'];

/**
 * The error for a key that was gone before the program reported its grant. Undefined where no
 * server reports such a key.
 */
export const keyGoneBeforeEnter = (
  name: string,
  word: string,
  events: EventsByNode,
): UsageError | undefined => {
  const removal = removalIn(word, events);
  return (
    removal &&
    new UsageError(
      `${name} printed \`enter ${word}\` after its key ${removal.key} on ${removal.node} had ${removal.how}`,
      {
        hint: 'Is its lease too short, or does an inner function release the lock? Test a lock that its holder takes twice with --reentrant.',
      },
    )
  );
};

/**
 * The key and lease of a lock that the copy itself removed before it entered. Undefined if the tap
 * saw no such removal.
 */
export const releasedBeforeEnter = (
  word: string,
  events: readonly HistoryEvent[],
  enter: EventOf<'enter'>,
): Pick<LockTraits, 'key' | 'ownTtl'> | undefined => {
  // A change may be written late, and its request never is.
  const requests = new Set(
    events.flatMap((event) => (event.type === 'request' && event.at <= enter.at ? event.id : [])),
  );
  const changes = events.flatMap((event) =>
    event.type === 'change' && requests.has(event.request ?? -1) ? event : [],
  );
  const removed = changes.flatMap(({ key, what }) => (what === 'deleted' ? key : []));
  const key = removed.findLast((name) => name.includes(word)) ?? removed.at(-1);
  if (key === undefined) return undefined;
  return {
    key,
    ...roundedLease(
      Math.max(...changes.map((change) => (change.key === key ? (change.ttl ?? -1) : -1))),
    ),
  };
};

/** The first keys for which the condition comes true. Empty where that takes too long. */
const firstKeys = async (
  bed: PreflightBed,
  keys: readonly string[],
  condition: (now: Keys, key: string) => boolean,
): Promise<readonly string[]> => {
  for (const end = bed.now + nanos(RELEASE_LIMIT); bed.now < end; ) {
    const now = await bed.servers.keys();
    const matching = keys.filter((key) => condition(now, key));
    if (matching.length > 0) return matching;
    await pause(KEY_INTERVAL);
  }
  return [];
};

/** Waits until one or more of these keys are gone, or have a new value. */
export const releasedKeys = (
  bed: PreflightBed,
  held: Keys,
  keys: readonly string[],
): Promise<readonly string[]> =>
  firstKeys(bed, keys, (now, key) => contentIn(now, key) !== contentIn(held, key));

export const removedKeys = (
  bed: PreflightBed,
  keys: readonly string[],
): Promise<readonly string[]> => firstKeys(bed, keys, (now, key) => !now.has(key));

/**
 * The servers show what is left of a lease a moment after the grant. Libraries use round numbers,
 * so the lease is rounded up to 100 ms.
 */
export const roundedLease = (
  longest: Millis,
  asked = PREFLIGHT_TTL,
): Pick<LockTraits, 'ownTtl'> => {
  if (longest < 0) return { ownTtl: null };
  return longest <= asked && longest > asked - Math.min(900, asked / 4)
    ? {}
    : { ownTtl: Math.ceil(longest / 100) * 100 };
};

export const observedLeaseOf = (
  snapshots: readonly Keys[],
  key: string,
): Pick<LockTraits, 'ownTtl'> =>
  roundedLease(
    Math.max(
      ...snapshots.flatMap((keys) =>
        (keys.get(key) ?? []).map(({ pttl = -1, lease = pttl }) => lease),
      ),
    ),
  );

/** A holder that renews its session does so before this share of the session's time is over. */
const RENEWAL_SHARE = 0.75;
const RENEWAL_LIMIT: Millis = 60_000;
const RENEWAL_INTERVAL: Millis = 250;

/**
 * Servers that count renewals show whether the holder renews its session. On others the connection
 * itself does.
 */
export const leaseOfSession = async (
  bed: PreflightBed,
  key: string,
  { ttl, delay, renewals }: LockSession,
): Promise<Pick<LockTraits, 'ownTtl' | 'delay' | 'renews'>> => {
  const lockDelay = delay > 0 ? { delay } : {};
  if (ttl === undefined) return { ownTtl: null, ...lockDelay };
  let renews = renewals === undefined;
  const limit = Math.min(RENEWAL_LIMIT, RENEWAL_SHARE * ttl);
  for (let waited = 0; !renews && waited < limit; waited += RENEWAL_INTERVAL) {
    await bed.rest(RENEWAL_INTERVAL, 'its holder to renew its session');
    const session = await bed.servers.session(key);
    if (!session) break;
    renews = (session.renewals ?? 0) > (renewals ?? 0);
  }
  return { ...(ttl !== PREFLIGHT_TTL && { ownTtl: ttl }), ...lockDelay, ...(renews && { renews }) };
};

export const changedKeys = (before: Keys, now: Keys): string[] =>
  [...now.keys()].filter((key) => contentIn(before, key) !== contentIn(now, key));
