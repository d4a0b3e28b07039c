/** Interprets the queries of one call: which of them do work, and which locks they hold. */

import { namesKey } from '../model/conversation.ts';
import type { QueryUse } from '../model/query-traits.ts';
import type { Millis } from '../model/time.ts';
import { without } from '../model/without.ts';
import { WORK_NODE } from '../model/work-route.ts';
import { formatSignature, hasUse, type QueryOutcome } from './signature.ts';
import { type Change, type Exchange, serverOf } from './traffic.ts';

export const useOf = ({ node, topic, traits, isEffect }: Exchange): QueryUse => {
  const isParsedWorkCall = node === WORK_NODE && topic !== 'burst';
  // A call to the work address writes if it changes something there, as a charge does.
  if (isParsedWorkCall) return isEffect ? 'write' : 'read';
  return traits.use;
};

/**
 * Whether the query may have read or changed data. A query that Redis has answered with NOSCRIPT
 * has done neither: the client must send it again with the script.
 */
export const isWork = (exchange: Exchange): boolean =>
  !['chatter', 'control'].includes(useOf(exchange)) &&
  exchange.reply?.errorKind !== 'unknown-script';

/** Only the queries that work on rows have `reads`, which is an empty list if they read no table. */
export const usesRows = ({ traits }: Exchange): boolean => traits.reads !== undefined;

export const isSql = (query: Exchange): boolean => usesRows(query) && !query.traits.isOnDocuments;

export const locksRows = ({ traits }: Exchange): boolean => traits.rowLock === 'update';

export const deletesKeys = ({ traits }: Exchange): boolean =>
  ['DEL', 'UNLINK'].includes(traits.verb);

/** A `refused` reply is empty or zero, by which a conditional query says that it did nothing. */
export const hasSucceeded = ({ reply }: Exchange): boolean =>
  reply !== undefined && !reply.error && !reply.refused;

const outcomeOf = ({ reply }: Exchange): QueryOutcome => {
  if (!reply) return 'pending';
  if (reply.error) return 'failed';
  return reply.refused ? 'empty' : 'done';
};

/** A trial looks each signature up dozens of times. It is final once the reply has come. */
const finalSignatures = new WeakMap<Exchange, string>();

/** A text that is equal for queries that do the same thing with the same outcome. */
export const signatureOf = (exchange: Exchange): string => {
  const known = finalSignatures.get(exchange);
  if (known !== undefined) return known;
  const query = { node: serverOf(exchange), shape: exchange.shape };
  const signature = formatSignature(useOf(exchange), query, outcomeOf(exchange));
  if (exchange.reply) finalSignatures.set(exchange, signature);
  return signature;
};

/**
 * The `signatures` that `available` lacks. Duplicates count: `[a, a]` against `[a]` gives `[a]`.
 */
export const missingFrom = (
  available: readonly string[],
  signatures: readonly string[],
): string[] => without(signatures, available, String);

/**
 * Whether a call with these `signatures` has done the same work as a reference call. Only writes
 * and commits must match, since a cache may save a read. An `unknown` query counts as a write. If
 * the reference has no writes, all of its queries must match.
 */
export const doesWorkOf = (
  reference: readonly string[],
  signatures: readonly string[],
): boolean => {
  const writesAndCommits = reference.filter((signature) =>
    hasUse(signature, 'write', 'unknown', 'commit'),
  );
  const hasWrites = writesAndCommits.some((signature) => !hasUse(signature, 'commit'));
  return missingFrom(signatures, hasWrites ? writesAndCommits : reference).length === 0;
};

export interface CallLock {
  /** It may only have joined a queue. `grantOf` finds the query with which the call got the lock. */
  readonly acquire: Exchange;
  /** Absent if the lock ends with its transaction, or the call is still in its queue. */
  readonly release: Exchange | undefined;
  /** Undefined for an SQL lock, whose name is a parameter of the statement. */
  readonly key: string | undefined;
  readonly lease: Millis | undefined;
}

/** Whether the query names this path, or one below it. */
export const namesPath = ({ keys = [] }: Exchange, path: string): boolean =>
  keys.some((key) => key === path || key.startsWith(`${path}/`));

/** A lock of etcd, ZooKeeper or Consul, as a list of one. That of a queue has the queue's path. */
const pathLockAt = (acquire: Exchange, later: readonly Exchange[]): CallLock[] => {
  const { traits, changes, keys: [path = ''] = [] } = acquire;
  const isQueue = traits.takesLock === 'queue';
  const key = isQueue ? path.slice(0, Math.max(0, path.lastIndexOf('/'))) : path;
  const release = later.find((query) => {
    const { isOnPaths, releasesLock, deletesPaths } = query.traits;
    const endsSession = isOnPaths && releasesLock && !query.keys?.length;
    return endsSession || ((releasesLock || deletesPaths) && namesPath(query, key));
  });
  const lease = changes.findLast(({ ttl }) => ttl !== undefined)?.ttl;
  // As in Redis, a key that the call does not release is a marker, or data.
  return release || isQueue ? [{ acquire, release, key, lease }] : [];
};

/** Queues hand out jobs with these Redis commands, which pop an entry from a list or a set. */
const TAKES_NEXT_ENTRY = /^(?:[LRSZ]POP|LMOVE)/i;

const takesNextEntry = ({ command = '' }: Change): boolean => TAKES_NEXT_ENTRY.test(command);

/**
 * Whether the server's changes show that a script has moved a job along. It has then taken an entry
 * out of a queue, or has written one that a later query has taken out. The key of a job is created
 * and deleted just as that of a lock is, but it keeps nobody out.
 */
const passesJobOn = (script: Exchange, later: readonly Exchange[]): boolean => {
  const written = script.changes.map(({ key }) => key);
  return [script, ...later].some(({ changes }) =>
    changes.some((change) => written.includes(change.key) && takesNextEntry(change)),
  );
};

const createdByScript = (query: Exchange): Change | undefined =>
  useOf(query) === 'unknown' ? query.changes.find(({ what }) => what === 'created') : undefined;

/** The lock that this query takes, as a list of one. Empty if the query takes none. */
const lockAt = (acquire: Exchange, later: readonly Exchange[]): CallLock[] => {
  const { traits, changes, keys } = acquire;
  const lockKind = hasSucceeded(acquire) ? traits.takesLock : undefined;
  if (traits.isOnPaths) return lockKind ? pathLockAt(acquire, later) : [];
  if (lockKind === 'session' || lockKind === 'transaction') {
    const isUnlock = (query: Exchange) => query.traits.releasesLock && !query.traits.isOnPaths;
    const release = lockKind === 'session' ? later.find(isUnlock) : undefined;
    return [{ acquire, release, key: undefined, lease: undefined }];
  }
  // In Redis, a lock is a key that SET NX or a script has created.
  const key = lockKind === 'key' ? keys?.[0] : createdByScript(acquire)?.key;
  if (key === undefined) return [];
  const lastWrite = later.findLast(
    (query) =>
      namesKey(query, key) && serverOf(query) === serverOf(acquire) && useOf(query) !== 'read',
  );
  const lease = changes.findLast((change) => change.key === key && change.ttl !== undefined)?.ttl;
  // The key is a lock only if the call releases it, and otherwise it is a marker or data. So the
  // last write must delete it, or be a script that may do so. The script need not show a deletion,
  // since it finds nothing to delete once the lease has ended.
  const mayBeDeletingScript = (write: Exchange): boolean => {
    const what = write.changes.findLast((change) => change.key === key)?.what;
    return useOf(write) === 'unknown' && what !== 'overwritten' && what !== 'created';
  };
  const isReleased = lastWrite && (mayBeDeletingScript(lastWrite) || deletesKeys(lastWrite));
  if (!isReleased) return [];
  // A fair lock has a queue too, but its key has a lease.
  const isJob = lockKind !== 'key' && lease === undefined && passesJobOn(acquire, later);
  return isJob ? [] : [{ acquire, release: lastWrite, key, lease }];
};

/** A call may last for a minute, with thousands of writes, so the others must cost no search. */
const mayLock = (query: Exchange): boolean =>
  query.traits.takesLock !== undefined || createdByScript(query) !== undefined;

/** @param queries the queries of one instance, in order */
export const locksIn = (queries: readonly Exchange[]): CallLock[] =>
  queries.flatMap((query, index) =>
    mayLock(query) ? lockAt(query, queries.slice(index + 1)) : [],
  );

export const isUnderLock = ({ line }: Exchange, { acquire, release }: CallLock): boolean =>
  acquire.line < line && line < (release?.line ?? Number.POSITIVE_INFINITY);

/** A query that was not classified has no traits, but its changes show a queue too. */
const joinsQueue = ({ traits, changes }: Exchange): boolean =>
  traits.takesLock === 'queue' || changes.some(({ queued }) => queued);

/**
 * The query whose reply has given the call its lock. A waiter in a queue lists that queue until it
 * is the first, and then turns to its data. Undefined if it has never done so.
 * @param queries the queries of one instance, in order
 * @param lostAt a query from which on the call no longer had the lock, whatever it has listed
 */
export const grantOf = (
  lock: CallLock,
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
