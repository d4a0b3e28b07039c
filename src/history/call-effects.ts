/**
 * Works out what the recorded queries of a service did to its data: which tables they touched,
 * which of them wrote, and when a write became visible to others. For example, in BEGIN, UPDATE
 * stock, COMMIT the UPDATE is a write to `stock`, and it takes effect with the COMMIT.
 */

import { sessionOf } from '../model/conversation.ts';
import { coversKey } from '../model/data-names.ts';
import { grouped } from '../model/grouped.ts';
import type { Nanos } from '../model/time.ts';
import { WORK_NODE } from '../model/work-route.ts';
import { deletesKeys, hasSucceeded, useOf } from './call-queries.ts';
import { type LockUse, locksIn } from './lock-uses.ts';
import type { Exchange } from './traffic.ts';

/**
 * When a query had certainly been carried out. A held or blocked query is carried out long after it
 * was sent.
 */
export const doneAt = ({ at, reply }: Exchange): Nanos => reply?.at ?? at;

/**
 * The key, table or function that the query is mainly about. For a write, that is the one it
 * changes. The work address counts as one table.
 */
export const targetOf = ({ node, traits, keys }: Exchange): string | undefined =>
  node === WORK_NODE ? WORK_NODE : (keys?.[0] ?? traits.target);

/** Whether the query names this key or table anywhere, also in a join or a subquery. */
export const touches = (query: Exchange, name: string | undefined): boolean => {
  const { reads = [], writes = [] } = query.traits;
  return name !== undefined && [targetOf(query), reads, writes, query.keys].flat().includes(name);
};

/**
 * Whether any of these texts, such as `stock.units` or an invariant, names the key or table that
 * the query writes. A name with a column does not count if the write is known to set only other
 * columns.
 */
export const isNamedIn = (texts: readonly string[], write: Exchange): boolean => {
  const table = targetOf(write)?.toLowerCase();
  const { sets } = write.traits;
  const names = texts.flatMap((text) => text.split(' '));
  if (write.keys?.some((key) => names.some((name) => coversKey(name, key)))) return true;
  if (table === undefined) return false;
  return texts
    .flatMap((text) => text.toLowerCase().split(/[^\p{L}\w:.-]+/u))
    .some((name) => {
      const parts = name.split('.');
      const column = parts[parts.indexOf(table) + 1];
      return parts.includes(table) && (!column || !sets || sets.includes(column));
    });
};

/** A write, or a query that may be one, such as a script or bytes that the proxy cannot read. */
export const mayWrite = (query: Exchange): boolean =>
  ['write', 'unknown'].includes(useOf(query)) || query.traits.hasUnknownEffects === true;

export const shareTransaction = (one: Exchange, other: Exchange): boolean =>
  one.segment === other.segment && sessionOf(one) === sessionOf(other);

/**
 * The commit of the transaction that this query was part of. Undefined if the query was outside a
 * transaction, if that was rolled back, or if `queries` lacks its commit. A driver may send a commit
 * again after a lost reply, and then the last one counts.
 */
export const commitAfter = (
  query: Exchange,
  queries: readonly Exchange[],
): Exchange | undefined => {
  // The reply to a successful write says whether it waits for a commit (`deferred`). The reply to
  // an unsuccessful query or to a function does not.
  const mayBeInTransaction =
    query.reply?.deferred || !hasSucceeded(query) || query.traits.hasUnknownEffects;
  if (!mayBeInTransaction) return undefined;
  return queries.findLast(
    (commit) => commit.commits && commit.line > query.line && shareTransaction(commit, query),
  );
};

/** The query with which a write becomes visible to others: its commit, or else the write itself. */
export const effectOf = (write: Exchange, queries: readonly Exchange[]): Exchange =>
  commitAfter(write, queries) ?? write;

/**
 * The queries of this query's transaction. For a query outside any, these are its neighbours up to
 * the next transaction.
 */
export const transactionOf = (query: Exchange, sent: readonly Exchange[]): Exchange[] =>
  sent.filter((other) => shareTransaction(other, query));

/** A client of ZooKeeper creates the znodes above its lock if they may be missing. */
const createsParentOf = ({ traits, keys: [path] = [] }: Exchange, { key }: LockUse): boolean =>
  traits.verb === 'create' && `${key}/`.startsWith(`${path}/`);

export const lockQueriesIn = (queries: readonly Exchange[]): Exchange[] =>
  locksIn(queries).flatMap((lock) => [
    ...(lock.acquire.traits.isOnPaths
      ? queries.filter((query) => createsParentOf(query, lock))
      : []),
    lock.acquire,
    ...(lock.release ? [lock.release] : []),
  ]);

/** Whether an earlier one of these queries has read the table or key that this one writes. */
export const followsRead = (write: Exchange, queries: readonly Exchange[]): boolean =>
  queries.some(
    (read) => read.line < write.line && useOf(read) === 'read' && touches(read, targetOf(write)),
  );

/** These reads of Redis say nothing about a key's value. */
const READS_NO_VALUE = /EXISTS|TTL|EXPIRETIME|^TYPE|^WATCH/;
/** These writes may replace a value, whereas INCR or RPUSH builds on the one that is stored. */
const MAY_REPLACE_VALUE = /SET|^ZADD$|^DEL$|^UNLINK$|^script$|^function$/;

/** The keys of Redis from which a call has read a value, and which it has then written anew. */
export const overwrittenKeysOf = (queries: readonly Exchange[]): string[] => {
  const readsValue = (query: Exchange): boolean =>
    useOf(query) === 'read' && hasSucceeded(query) && !READS_NO_VALUE.test(query.traits.verb);
  const reads = queries.filter((query) => query.keys && readsValue(query));
  const wasReadBefore = (key: string, { line }: Exchange): boolean =>
    reads.some((read) => read.line < line && read.keys?.includes(key));
  return queries
    .filter(({ traits, reply }) => MAY_REPLACE_VALUE.test(traits.verb) && !reply?.error)
    .flatMap((write) => (write.keys ?? []).filter((key) => wasReadBefore(key, write)));
};

/**
 * Whether the write fills a cache: it stores a key with a time to live, after a read has missed
 * that key.
 */
const fillsCache = (write: Exchange, queries: readonly Exchange[]): boolean => {
  const { verb, takesLock } = write.traits;
  const expires =
    ['SETEX', 'PSETEX'].includes(verb) ||
    (verb === 'SET' && !takesLock && write.changes.some(({ ttl }) => ttl !== undefined));
  return expires && followsRead(write, queries);
};

/** Whether the write fills a cache, or removes a key with which the same call fills one. */
export const writesCache = (write: Exchange, queries: readonly Exchange[]): boolean =>
  deletesKeys(write)
    ? queries.some((fill) => touches(fill, targetOf(write)) && fillsCache(fill, queries))
    : fillsCache(write, queries);

/**
 * Whether a write has done something. A script or a GETSET may return nil although it has written,
 * so a change of a key's value or score that the server has reported counts too.
 */
export const hasTakenEffect = (write: Exchange): boolean =>
  hasSucceeded(write) ||
  (write.reply?.refused === true &&
    write.changes.some(({ what, scored }) => what !== 'renewed' || scored));

/**
 * The queries of one call that may have changed data for good. That leaves out locks, writes that
 * failed, and transactions that did not commit.
 * @param unanswered a query whose reply the test has dropped after the server had carried it out
 */
export const lastingWrites = (queries: readonly Exchange[], unanswered?: Exchange): Exchange[] => {
  const lockQueries = new Set(lockQueriesIn(queries));
  const commitsBySegment = grouped(
    queries.filter(({ commits }) => commits),
    ({ segment }) => segment,
  );
  // PostgreSQL answers the COMMIT of a failed transaction with ROLLBACK, and not with an error.
  const hasWorked = (query: Exchange): boolean =>
    query === unanswered || (hasTakenEffect(query) && query.reply?.text !== 'ROLLBACK');
  return queries.filter((query) => {
    const onlyWaits = query.traits.verb === 'WAIT';
    if (!mayWrite(query) || onlyWaits || !hasWorked(query) || lockQueries.has(query)) return false;
    const commit = commitAfter(query, commitsBySegment.get(query.segment) ?? []);
    return commit ? hasWorked(commit) : !query.reply?.deferred;
  });
};

/** A write such as `units = units - 1` builds on the latest value, and so loses no update. */
export const buildsOnStoredValue = ({ text, traits }: Exchange): boolean =>
  traits.isRelative === true ||
  /(\w+)["`]?\s*=\s*(?:coalesce)?[("`]*(?:\w+["`]?\.["`]?)?\1\b/i.test(text);
