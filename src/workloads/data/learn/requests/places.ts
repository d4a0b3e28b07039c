/**
 * Turns the recorded queries of one call into places. Each is described so that the proxy can find
 * it again in a later call, such as "the second `SET NX` to redis-1".
 *
 * A query is *certain* to be the call's if no background work sends one like it. Otherwise its
 * place is marked as `isShared`.
 */

import {
  type Background,
  isPollWithWork,
  withoutBackground,
} from '../../../../history/background.ts';
import {
  commitAfter,
  followsRead,
  lockQueriesIn,
  mayWrite,
  targetOf,
  touches,
  writesCache,
} from '../../../../history/call-effects.ts';
import { isSql, signatureOf, useOf, usesRows } from '../../../../history/call-queries.ts';
import { isUnderLock, locksIn } from '../../../../history/lock-uses.ts';
import { type Exchange, serverOf } from '../../../../history/traffic.ts';
import { sessionOf } from '../../../../model/conversation.ts';
import type { CallProfile } from '../../../../model/stored/call-profile.ts';
import type { CallQuery, QueryPurpose } from '../../../../model/stored/call-query.ts';
import { keyFamilyOf } from '../../../../model/trap.ts';
import { WORK_NODE } from '../../../../model/work-route.ts';
import { type RoleNames, workerOf } from '../../../../model/workers.ts';
import type { FinishedCall } from '../../service/calls/calls.ts';
import { namesIn } from '../../service/rows/data-access.ts';
import { tokenReadsIn } from './token-reads.ts';

/**
 * A cart that expires is read and then stored with a time to live, just like a cache entry. But a
 * call that has locked a cache entry fetches its value from another server in between.
 */
const updatesUnderLock = (write: Exchange, queries: readonly Exchange[]): boolean =>
  locksIn(queries).some(({ acquire, release }) => {
    const earlier = queries.filter(({ line }) => acquire.line < line && line < write.line);
    const isUpdate = followsRead(write, earlier) && write.line < (release?.line ?? 0);
    return isUpdate && !earlier.some((query) => usesRows(query) || query.node === WORK_NODE);
  });

const purposeOfWrite = (write: Exchange, queries: readonly Exchange[]): QueryPurpose => {
  if (write.reply?.deferred || commitAfter(write, queries)) return 'write';
  if (usesRows(write)) return 'statement';
  return writesCache(write, queries) && !updatesUnderLock(write, queries) ? 'cache' : 'command';
};

/** @param others the queries that the application's other roles send for the same call */
const purposesIn = (
  queries: readonly Exchange[],
  others: readonly Exchange[],
): ((query: Exchange) => QueryPurpose) => {
  const acquires = locksIn(queries).map(({ acquire }) => acquire);
  const lockQueries = lockQueriesIn(queries);
  const writes = queries.filter((write) => mayWrite(write) && !lockQueries.includes(write));
  const commits = writes.map((write) => commitAfter(write, queries));
  const written = [...writes, ...others.filter(mayWrite)].flatMap((write) => [
    targetOf(write),
    ...(write.traits.writes ?? []),
  ]);
  const mayWriteAnything = writes.some(({ traits }) => traits.hasUnknownEffects);
  const purposeOfRead = (read: Exchange): QueryPurpose => {
    if (read.traits.rowLock || read.traits.takesLock) return 'lock';
    return mayWriteAnything || written.some((target) => touches(read, target)) ? 'read' : 'other';
  };
  return (query) => {
    if (acquires.includes(query)) return 'lock';
    if (writes.includes(query)) return purposeOfWrite(query, queries);
    if (commits.includes(query)) return 'commit';
    const isRead = useOf(query) === 'read' && !lockQueries.includes(query);
    return isRead ? purposeOfRead(query) : 'other';
  };
};

/** Returns a function that says whether a query takes a lock, or reads its fencing token. */
const lockFactsIn = (queries: readonly Exchange[], certain: readonly Exchange[]) => {
  const locks = locksIn(queries);
  const tokenReads = tokenReadsIn(certain);
  return (
    query: Exchange,
  ): Pick<CallQuery, 'isLocked' | 'takesLock' | 'releasesLock' | 'mayReadToken'> => {
    const { takesLock } = query.traits;
    const isAcquire = locks.some(({ acquire }) => acquire === query);
    return {
      ...(locks.some((lock) => isUnderLock(query, lock)) && { isLocked: true }),
      ...(isAcquire && takesLock && { takesLock }),
      ...(locks.some(({ release }) => release === query) && { releasesLock: true }),
      ...(tokenReads.includes(query) && { mayReadToken: true }),
    };
  };
};

/** Describes the query by its server, its shape, and its number among such queries of the call. */
const countedPlaceOf = (
  query: Exchange,
  queries: readonly Exchange[],
  idleKeys: readonly string[],
): CallQuery => {
  const { by, shape, line, keys = [] } = query;
  const node = serverOf(query);
  // The proxy must not count what idle instances send on their own keys, such as heartbeats.
  const notOn = keys.length > 0 ? idleKeys.filter((family) => family !== keyFamilyOf(query)) : [];
  const alike = queries.filter(
    (candidate) =>
      candidate.by === by &&
      serverOf(candidate) === node &&
      candidate.shape === shape &&
      candidate.line <= line &&
      !notOn.includes(keyFamilyOf(candidate)),
  );
  return { node, shape, count: alike.length, ...(notOn.length > 0 && { notOn }) };
};

/**
 * Background work commits too, and may send the same writes as a call, so the proxy cannot find
 * those queries by counting. But a transaction has its session to itself. So the proxy counts up to
 * an earlier statement of the transaction, the *anchor*, and then watches that session.
 */
const anchorOf = (
  query: Exchange,
  earlier: readonly Exchange[],
  certain: ReadonlySet<Exchange>,
): Exchange | undefined => {
  const before = earlier.filter((other) => sessionOf(other) === sessionOf(query));
  const transaction = before.slice(before.findLastIndex(({ commits }) => commits) + 1);
  const anchor = transaction.findLast((statement) => certain.has(statement));
  return anchor ?? (query.commits ? transaction.at(-1) : undefined);
};

/**
 * Describes each query that web, or the role `worker`, sends for a call.
 * @param queries may include queries that background work sends too
 */
const placesOf = (
  queries: readonly Exchange[],
  background: Background,
  { worker, others }: { readonly worker: string | undefined; readonly others: readonly Exchange[] },
): CallQuery[] => {
  const { idleKeys = [] } = background;
  const certain = new Set(withoutBackground(queries, background));
  const purposeOf = purposesIn(queries, others);
  const lockFactsOf = lockFactsIn(queries, [...certain]);
  // The poll that finds a job gets no place, since a trap cannot tell it from the polls before it.
  const fetchesJob = (query: Exchange): boolean =>
    worker !== undefined && isPollWithWork(query, background);
  const sender = worker && { worker };
  return queries.flatMap((query, index) => {
    const purpose = purposeOf(query);
    const isCommit = useOf(query) === 'commit';
    const names = namesIn(query);
    const facts = {
      role: purpose,
      ...(!['lock', 'read', 'other'].includes(purpose) && { writes: true as const }),
      ...(!certain.has(query) && { isShared: true as const }),
      ...lockFactsOf(query),
      ...(names.length > 0 && { touches: names }),
    };
    const needsAnchor = isCommit || (purpose === 'write' && facts.isShared);
    const anchor = needsAnchor ? anchorOf(query, queries.slice(0, index), certain) : undefined;
    if ((isCommit && !anchor) || fetchesJob(anchor ?? query)) return [];
    const place = countedPlaceOf(anchor ?? query, queries, idleKeys);
    return { ...place, ...(anchor && { followedBy: query.shape }), ...facts, ...sender };
  });
};

/**
 * The part of a profile that the queries of one call on the data of `--setup` show. The places of
 * web come first, and then those of each worker.
 */
export const profileOfCall = (
  queries: readonly Exchange[],
  background: Background = { background: [] },
  roles: RoleNames = [],
): Pick<CallProfile, 'requests' | 'first' | 'locks' | 'lease' | 'sqlServers' | 'jobPolls'> => {
  const certain = withoutBackground(queries, background);
  const senders = [undefined, ...roles.slice(1)].map((worker) => ({
    worker,
    own: queries.filter(({ by }) => workerOf(roles, by) === worker),
    others: certain.filter(({ by }) => workerOf(roles, by) !== worker),
  }));
  const locks = senders.flatMap(({ own }) => locksIn(withoutBackground(own, background)));
  // It is 0 if no lock has a time to live.
  const lease = Math.max(0, ...locks.map((lock) => lock.lease ?? 0));
  const sqlServers = [...new Set(queries.filter(isSql).map(({ node }) => node))];
  const jobPolls = certain.flatMap((query) => {
    const worker = workerOf(roles, query.by);
    // The job's own work may send the same command on another key.
    const isOnPolledKey = ['', ...(background.idleKeys ?? [])].includes(keyFamilyOf(query));
    const isJobPoll = worker !== undefined && isOnPolledKey && isPollWithWork(query, background);
    return isJobPoll ? { worker, node: serverOf(query), shape: query.shape } : [];
  });
  return {
    requests: senders.flatMap(({ own, ...sender }) => placesOf(own, background, sender)),
    first: certain.map(signatureOf),
    ...(jobPolls.length > 0 && { jobPolls }),
    ...(locks.length > 0 && { locks: true }),
    ...(lease > 0 && { lease }),
    ...(sqlServers.length > 0 && { sqlServers }),
  };
};

/**
 * The places of `firstOnly`, the writes that only an instance's very first call makes.
 *
 * A race there needs fresh servers for each of its orders, which is slow. So no place is returned
 * if the writes only add to sets that the call has not read, as when a client declares its queue.
 * Such additions have the same result in any order.
 */
export const firstOnlyPlaces = (
  queries: readonly Exchange[],
  firstOnly: readonly Exchange[],
  background: Background,
  roles: RoleNames = [],
): CallQuery[] => {
  const ofWeb = firstOnly.filter(({ by }) => !workerOf(roles, by));
  const onlyAdds = (write: Exchange): boolean =>
    write.traits.verb === 'SADD' && !followsRead(write, queries);
  if (ofWeb.every(onlyAdds)) return [];
  return profileOfCall(queries, background, roles)
    .requests.filter(
      ({ writes, shape, worker }) =>
        writes && !worker && ofWeb.some((write) => write.shape === shape),
    )
    .map((place) => ({ ...place, isFirstOnly: true }));
};

/** The place at which the call begins its first transaction. Background work may begin one too. */
export const beginOf = (
  { begin }: FinishedCall,
  { background }: Background,
): Pick<CallProfile, 'begin'> => {
  if (!begin) return {};
  const { node, shape } = begin;
  return {
    begin: {
      node,
      shape,
      count: 1,
      role: 'other',
      ...(background.length > 0 && { isShared: true }),
    },
  };
};

/**
 * The queries of `call` that `earlier` has sent too. A query that comes only now and then, such as
 * a renewal, cannot be awaited in a trial.
 *
 * A query that background work sends too is kept if it came before the reply both times, and may
 * write or shares a connection with the call. If that is a coincidence, it costs only a needless
 * trial. This rule leaves out the workers, since their queries may as well come after the reply.
 */
export const queriesOfEveryCall = (
  call: FinishedCall,
  earlier: FinishedCall,
  background: Background,
  roles: RoleNames = [],
): Exchange[] => {
  const certain = new Set(withoutBackground(call.sent, background));
  const connections = new Set([...certain].map(({ connection }) => connection));
  const certainEarlier = withoutBackground(earlier.sent, background).map(signatureOf);
  const beforeReturnEarlier = earlier.sent
    .filter(({ at }) => at < earlier.returnedAt)
    .map(signatureOf);
  const belongs = (query: Exchange): boolean => {
    if (certain.has(query)) return certainEarlier.includes(signatureOf(query));
    return (
      workerOf(roles, query.by) === undefined &&
      query.at < call.returnedAt &&
      beforeReturnEarlier.includes(signatureOf(query)) &&
      (mayWrite(query) || useOf(query) === 'commit' || connections.has(query.connection))
    );
  };
  // Without a background to remove, this only drops the commits of transactions whose statements
  // have all been filtered out.
  return withoutBackground(call.sent.filter(belongs));
};
