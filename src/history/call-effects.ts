/**
 * Works out what the recorded queries and commands of a service did to its data: which tables they
 * touched, which of them wrote, and when a write became visible to others. The tests of the data
 * use this to choose where to hold a call back, and to explain a failure.
 *
 * An `Exchange` is a recorded request with its reply, and `line` numbers the requests in the order
 * in which they were sent. For example, in BEGIN, UPDATE stock, COMMIT the UPDATE is a write to
 * `stock`, and it takes effect with the COMMIT.
 */

import type { Nanos } from '../model/time.ts';
import { hasSucceeded, isSqlWork, locksIn, subjectOf, useOf } from './call-requests.ts';
import type { Exchange } from './traffic.ts';

/** Functions that take or release a lock, or hand out an id. They change no table. */
const HARMLESS_FUNCTION =
  /advisory|^(?:get_lock|release_lock|(?:next|curr|last)val|last_insert_id|pg_sleep|sleep|now)$/;

/**
 * When a request had certainly been carried out. A held or blocked request is carried out long
 * after it was sent.
 */
export const doneAt = ({ at, reply }: Exchange): Nanos => reply?.at ?? at;

/** `public."Order"` gives `order`. In quotes, a dot is part of the name, and `""` is one quote. */
export const plainName = (table: string): string => {
  const last = table.match(/"(?:[^"]|"")*"|[^."]+/g)?.at(-1) ?? table;
  return last
    .replace(/^"(.*)"$/s, '$1')
    .replaceAll('""', '"')
    .toLowerCase();
};

/** The key or table that the request is mainly about. For a write, that is the one it changes. */
export const targetOf = (request: Exchange): string | undefined => {
  const subject = subjectOf(request);
  return subject !== undefined && isSqlWork(request) ? plainName(subject) : subject;
};

/** Whether the request names this key or table anywhere, also in a join or a subquery. */
export const touches = (request: Exchange, name: string | undefined): boolean =>
  name !== undefined &&
  (targetOf(request) === name || [request.tables ?? [], request.keys ?? []].flat().includes(name));

/** A query such as `SELECT transfer(?, ?)`, which may write although it looks like a read. */
export const callsFunction = (request: Exchange): boolean => {
  const name = targetOf(request);
  if (useOf(request) !== 'read' || !isSqlWork(request) || name === undefined) return false;
  const isFunction = request.text.toLowerCase().replaceAll(/[" ]/g, '').includes(`${name}(`);
  return isFunction && !HARMLESS_FUNCTION.test(name);
};

/** A write, or a request that may be one, such as a script or bytes that the proxy cannot read. */
export const mayWrite = (request: Exchange): boolean =>
  ['write', 'unknown'].includes(useOf(request)) || callsFunction(request);

/**
 * The commit of the transaction that this request was part of. Undefined if the request was outside
 * a transaction, if that was rolled back, or if `requests` lacks its commit.
 */
export const commitAfter = (
  request: Exchange,
  requests: readonly Exchange[],
): Exchange | undefined => {
  // The reply to a write says whether it waits for a commit. That to a function does not.
  const mayBeInTransaction =
    request.reply?.deferred || !hasSucceeded(request) || callsFunction(request);
  if (!mayBeInTransaction) return undefined;
  return requests.find(
    ({ commits, connection, segment, line }) =>
      commits &&
      connection === request.connection &&
      segment === request.segment &&
      line > request.line,
  );
};

/**
 * The request with which a write becomes visible to others: its commit, or else the write itself.
 */
export const effectOf = (write: Exchange, requests: readonly Exchange[]): Exchange =>
  commitAfter(write, requests) ?? write;

/** The requests of one call that take or release a lock. */
export const lockRequestsIn = (requests: readonly Exchange[]): Exchange[] =>
  locksIn(requests).flatMap(({ acquire, release }) => (release ? [acquire, release] : [acquire]));

/** Whether an earlier one of these requests has read the table or key that this one writes. */
export const followsRead = (write: Exchange, requests: readonly Exchange[]): boolean =>
  requests.some(
    (read) => read.line < write.line && useOf(read) === 'read' && touches(read, targetOf(write)),
  );

/**
 * Whether the write fills a cache: it stores a key with a time to live, after a read has missed
 * that key.
 */
const fillsCache = (write: Exchange, requests: readonly Exchange[]): boolean => {
  if (!/^(?:P?SETEX|SET)$/.test(write.shape)) return false;
  const expires =
    /^P?SETEX/.test(write.shape) || write.changes.some(({ ttl }) => ttl !== undefined);
  return expires && followsRead(write, requests);
};

/** Whether the write fills a cache, or removes a key with which the same call fills one. */
export const writesCache = (write: Exchange, requests: readonly Exchange[]): boolean =>
  /^(?:DEL|UNLINK)$/.test(write.shape)
    ? requests.some((fill) => touches(fill, targetOf(write)) && fillsCache(fill, requests))
    : fillsCache(write, requests);

/**
 * The requests of one call that may have changed data for good. That leaves out locks, writes that
 * failed, and transactions that did not commit.
 * @param unanswered a request whose reply the test has dropped after the server had carried it out
 */
export const lastingWrites = (requests: readonly Exchange[], unanswered?: Exchange): Exchange[] => {
  const lockRequests = lockRequestsIn(requests);
  const hasWorked = (request: Exchange): boolean =>
    request === unanswered || (hasSucceeded(request) && request.reply?.text !== 'ROLLBACK');
  return requests.filter((request) => {
    if (!mayWrite(request) || !hasWorked(request) || lockRequests.includes(request)) return false;
    const commit = commitAfter(request, requests);
    return commit ? hasWorked(commit) : !request.reply?.deferred;
  });
};
