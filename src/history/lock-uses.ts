/**
 * Finds the locks in recorded queries. A *use* is the life of a lock from its grant to its release:
 *
 *     SET order:7 NX → created      script → renewed      script → deleted
 *     └─ acquire                                          └─ release
 *
 * Libraries differ in their commands, scripts and replies, so a query is understood by the change
 * that a watch has recorded for it. Only where there is none do its traits and its reply decide.
 *
 * Other data looks different: a cache is written without a condition, and a rate limit or an
 * idempotency key is left in place.
 */

import { namesKey } from '../model/conversation.ts';
import { grouped } from '../model/grouped.ts';
import { type Millis, millisToNanos, type Nanos } from '../model/time.ts';
import { deletesKeys, hasSucceeded } from './call-queries.ts';
import { NEVER } from './time-span.ts';
import { type Change, type Exchange, serverOf } from './traffic.ts';

export interface LockUse {
  /** It may only have joined a queue. `grantOf` finds the query with which it got the lock. */
  readonly acquire: Exchange;
  /**
   * The query that has freed the lock, or else its holder's last attempt to. Absent if the lock is
   * still held, ends with its transaction, or is still awaited in a queue.
   */
  readonly release: Exchange | undefined;
  /** Undefined for an SQL lock, whose name is a parameter of the statement. */
  readonly key: string | undefined;
  /** The time to live that its holder gave it first. */
  readonly lease: Millis | undefined;
  /** On Redis, the queries about its key from the acquire on, in the server's order. */
  readonly queries: readonly Exchange[];
}

/** Tells which keys the user has named as the lock. They count however they are written. */
type IsNamed = (key: string) => boolean;

/** Commands that write only if the key or field does not exist. */
const CONDITIONAL = /\bF?NX\b|SETNX/;
/** Queues hand out jobs with these commands, which pop an entry from a list or a set. */
const TAKES_NEXT_ENTRY = /^(?:[LRSZ]POP|LMOVE)/i;

/** A script or a transaction may have a condition, and may do anything to its keys. */
const isCompound = ({ traits }: Exchange): boolean =>
  ['script', 'function', 'EXEC'].includes(traits.verb);

/**
 * Whether the query takes its key as a lock is taken: it refuses a key that exists. A script may do
 * so, but queues write their data with scripts too, and give it no lease.
 */
export const isTakenAsLock = (acquire: Exchange, hasLease: boolean): boolean =>
  CONDITIONAL.test(acquire.shape) || (isCompound(acquire) && hasLease);

export const changesOf = ({ changes }: Exchange, key: string | undefined): Change[] =>
  changes.filter((change) => change.key === key);

const creationOf = (query: Exchange, key: string | undefined): Change | undefined =>
  changesOf(query, key).find(({ what }) => what === 'created');

const leaseIn = (changes: readonly Change[]): Millis | undefined =>
  changes.findLast(({ ttl }) => ttl !== undefined)?.ttl;

/** When the lease of a use on Redis ends unless it is renewed again. */
export const expiryOf = ({ key, queries }: Pick<LockUse, 'key' | 'queries'>): Nanos => {
  const last = queries.flatMap((query) => changesOf(query, key)).findLast(({ ttl }) => ttl);
  return last?.ttl ? last.at + millisToNanos(last.ttl) : NEVER;
};

/**
 * The key of Redis that the query has been granted, if any. A script may also create a counter, a
 * list or a key for the owner, so a key with a lease is preferred.
 */
const keyGrantedBy = (query: Exchange, isNamed: IsNamed): string | undefined => {
  const created = query.changes.flatMap(({ what, key }) => (what === 'created' ? key : []));
  const named = created.find(isNamed);
  if (named !== undefined) return named;
  if (query.traits.takesLock === 'key' && hasSucceeded(query)) return created[0] ?? query.keys?.[0];
  if (!CONDITIONAL.test(query.shape) && !isCompound(query)) return undefined;
  return created.find((key) => leaseIn(changesOf(query, key)) !== undefined) ?? created[0];
};

/** Whether the query has been granted a lock, or a place in its queue. */
export const isGrant = (query: Exchange): boolean =>
  query.traits.takesLock ? hasSucceeded(query) : keyGrantedBy(query, () => false) !== undefined;

/** A release may overtake an attempt that was sent before it, and so let that attempt succeed. */
const inServerOrder = (queries: readonly Exchange[], key: string): Exchange[] => {
  const lineOfChange = (query: Exchange) => changesOf(query, key)[0]?.line;
  const withChanges = queries
    .filter((query) => lineOfChange(query) !== undefined)
    .sort((one, other) => (lineOfChange(other) ?? 0) - (lineOfChange(one) ?? 0));
  return queries.map((query) =>
    lineOfChange(query) === undefined ? query : (withChanges.pop() ?? query),
  );
};

type OpenUse = { -readonly [Field in keyof LockUse]: LockUse[Field] } & { queries: Exchange[] };

/** Whether the query adds a further holder to a key that is still taken, as in a semaphore. */
const addsHolder = (query: Exchange, use: LockUse): boolean => {
  const { entry } = creationOf(query, use.key) ?? {};
  const isOwnEntry = entry === undefined || entry === creationOf(use.acquire, use.key)?.entry;
  return !isOwnEntry && query.at < expiryOf(use);
};

/**
 * A release changes nothing if the key has expired or was lost, or if the query is held back. It is
 * then a deletion or a script of the holder, other than those that take or renew the key.
 */
const triesToRelease = (query: Exchange, { acquire, key, queries }: LockUse): boolean => {
  const hasWritten = (other: Exchange) => other === acquire || changesOf(other, key).length > 0;
  return (
    query.by === acquire.by &&
    (deletesKeys(query) || isCompound(query)) &&
    !queries.some((other) => other.shape === query.shape && hasWritten(other))
  );
};

/** @returns whether the key is free after this query */
const advance = (use: OpenUse, query: Exchange): boolean => {
  const changes = changesOf(query, use.key);
  const isFreed = changes.at(-1)?.what === 'deleted';
  if (isFreed || (changes.length === 0 && triesToRelease(query, use))) use.release = query;
  // The key has outlived an earlier attempt, which was therefore no release.
  else if (changes.length > 0 && query.by === use.acquire.by) use.release = undefined;
  if (query.by === use.acquire.by) use.lease ??= leaseIn(changes);
  use.queries.push(query);
  return isFreed;
};

/** @param queries those about this key on one Redis */
const usesOfKey = (key: string, queries: readonly Exchange[], isNamed: IsNamed): LockUse[] => {
  const uses: LockUse[] = [];
  let open: OpenUse | undefined;
  for (const query of inServerOrder(queries, key)) {
    if (keyGrantedBy(query, isNamed) === key && !(open && addsHolder(query, open))) {
      const lease = leaseIn(changesOf(query, key));
      open = { acquire: query, release: undefined, key, lease, queries: [query] };
      uses.push(open);
    } else if (open && advance(open, query)) {
      open = undefined;
    }
  }
  return uses;
};

/** The `known` keys that the query names, in full or in part, or that it has changed. */
export const keysAmong = (known: ReadonlySet<string>, query: Exchange): Set<string> => {
  const named = (query.keys ?? []).flatMap((name) =>
    name.endsWith('…') ? [...known].filter((key) => namesKey(query, key)) : name,
  );
  return new Set([...named, ...query.changes.map(({ key }) => key)]).intersection(known);
};

const usesOnRedis = (queries: readonly Exchange[], isNamed: IsNamed): LockUse[] =>
  [...grouped(queries, serverOf).values()].flatMap((onServer) => {
    const keys = new Set(onServer.flatMap((query) => keyGrantedBy(query, isNamed) ?? []));
    const byKey = new Map<string, Exchange[]>();
    for (const query of keys.size > 0 ? onServer : []) {
      for (const key of keysAmong(keys, query)) byKey.getOrInsert(key, []).push(query);
    }
    return [...byKey].flatMap(([key, onKey]) => usesOfKey(key, onKey, isNamed));
  });

/** Whether the query names this path, or one below it. */
export const namesPath = ({ keys = [] }: Exchange, path: string): boolean =>
  keys.some((key) => key === path || key.startsWith(`${path}/`));

/** A lock of etcd, ZooKeeper or Consul. That of a queue has the queue's path. */
const useOfPath = (acquire: Exchange, later: readonly Exchange[]): LockUse => {
  const { traits, changes, keys: [path = ''] = [] } = acquire;
  const isQueue = traits.takesLock === 'queue';
  const key = isQueue ? path.slice(0, Math.max(0, path.lastIndexOf('/'))) : path;
  const release = later.find((query) => {
    const { isOnPaths, releasesLock, deletesPaths } = query.traits;
    const endsSession = isOnPaths && releasesLock && !query.keys?.length;
    return endsSession || ((releasesLock || deletesPaths) && namesPath(query, key));
  });
  return { acquire, release, key, lease: leaseIn(changes), queries: [] };
};

/**
 * An advisory lock belongs to its connection. An unlock that works on another connection frees
 * another lock, whereas one that is refused there was meant for this one.
 */
const useOfAdvisoryLock = (acquire: Exchange, later: readonly Exchange[]): LockUse => {
  const isUnlock = (query: Exchange): boolean =>
    query.traits.releasesLock === true &&
    !query.traits.isOnPaths &&
    (query.connection === acquire.connection || !hasSucceeded(query));
  const release = acquire.traits.takesLock === 'session' ? later.find(isUnlock) : undefined;
  return { acquire, release, key: undefined, lease: undefined, queries: [] };
};

/**
 * Every grant in these queries, in their order, whether or not a release follows.
 * @param queries those of one or several instances, in order
 */
export const grantsIn = (
  queries: readonly Exchange[],
  isNamed: IsNamed = () => false,
): LockUse[] => {
  const inSessions = queries.flatMap((query, index) => {
    const { takesLock = 'key', isOnPaths } = query.traits;
    if (takesLock === 'key' || !hasSucceeded(query)) return [];
    const later = queries.slice(index + 1).filter(({ by }) => by === query.by);
    return isOnPaths ? useOfPath(query, later) : useOfAdvisoryLock(query, later);
  });
  return [...inSessions, ...usesOnRedis(queries, isNamed)].sort(
    (one, other) => one.acquire.line - other.acquire.line,
  );
};

/**
 * Whether a script has moved a job along. It has then taken an entry out of a queue, or has written
 * one that a later query has taken out. The key of a job is created and deleted just as that of a
 * lock is, but it keeps no other call out.
 */
const isOfJob = ({ acquire, key = '', lease }: LockUse, queries: readonly Exchange[]): boolean => {
  // A fair lock has a queue too, but it is asked for by name, and has a lease.
  if (!isCompound(acquire) || (lease !== undefined && acquire.keys?.includes(key))) return false;
  const movesJob = ({ key: queue, command = '' }: Change): boolean =>
    TAKES_NEXT_ENTRY.test(command) && changesOf(acquire, queue).length > 0;
  return queries.some(({ line, changes }) => line >= acquire.line && changes.some(movesJob));
};

/**
 * The locks that these queries take. A key is a lock only if it is released, and otherwise it is a
 * marker or data.
 */
export const locksIn = (queries: readonly Exchange[]): LockUse[] =>
  grantsIn(queries).filter((use) => {
    const isLockForCertain = use.key === undefined || use.acquire.traits.takesLock === 'queue';
    return isLockForCertain || (use.release !== undefined && !isOfJob(use, queries));
  });

export const isUnderLock = ({ line }: Exchange, { acquire, release }: LockUse): boolean =>
  acquire.line < line && line < (release?.line ?? Number.POSITIVE_INFINITY);

/** A query that was not classified has no traits, but their changes show a queue too. */
const joinsQueue = ({ traits, changes }: Exchange): boolean =>
  traits.takesLock === 'queue' || changes.some(({ queued }) => queued);

/**
 * The query whose reply has given the call its lock. A waiter in a queue lists that queue until it
 * is the first, and then turns to its data. Undefined if it has never done so.
 * @param queries the queries of one instance, in order
 * @param lostAt a query from which on the call no longer had the lock, whatever it has listed
 */
export const grantOf = (
  lock: LockUse,
  queries: readonly Exchange[],
  lostAt?: Exchange,
): Exchange | undefined => {
  const { acquire, release, key } = lock;
  if (!joinsQueue(acquire)) return acquire;
  const later = queries.filter(({ line }) => line > acquire.line);
  const work = later.find((query) => serverOf(query) !== serverOf(acquire));
  // Without traits, any later query on the queue passes for the release.
  const hasLeft = release?.traits.isOnPaths && release.line < (work?.line ?? 0);
  if (!work || hasLeft) return undefined;
  const listsQueue = ({ keys = [], line }: Exchange): boolean =>
    line < work.line && keys.some((path) => path === key || path === `${key}/`);
  const listings = later.filter(listsQueue);
  // The clients of etcd list the queue in the same query with which they join it.
  if (listings.length === 0) return acquire;
  return listings.findLast(({ line }) => line < (lostAt ?? work).line);
};
