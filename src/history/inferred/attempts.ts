/**
 * Groups the queries that one process sent for one key into attempts to take the lock.
 *
 * An attempt is a series of queries without a pause between them. For example, `SETNX` followed at
 * once by `EXPIRE` is one attempt, while two `SETNX` to the same server are two.
 */

import { grouped } from '../../model/grouped.ts';
import type { Nanos } from '../../model/time.ts';
import { ROUND_TRIP } from '../../model/tolerances.ts';
import type { Entry } from '../entries.ts';
import { NEVER } from '../time-span.ts';
import type { Exchange, Traffic } from '../traffic.ts';
import type { KeyActivity } from './key-activity.ts';

export interface Attempt {
  readonly queries: [Exchange, ...Exchange[]];
  /** The entries that its queries created. */
  readonly entries: Entry[];
  readonly from: Nanos;
  /** When it got its last reply, or stopped waiting in a queue. */
  to: Nanos;
}

/**
 * When the client knew the outcome of a query: at its reply, or else at the end of its connection.
 */
export const settledAt = ({ by, connection, at, reply }: Exchange, traffic: Traffic): Nanos =>
  reply?.at ??
  traffic
    .connectionsOf(by, at, NEVER)
    .find((line) => line.connection === connection && line.state === 'closed')?.at ??
  NEVER;

type EntriesByQuery = ReadonlyMap<Exchange | undefined, readonly Entry[]>;

const continuesAttempt = (
  attempt: Attempt,
  query: Exchange,
  createdBy: EntriesByQuery,
): boolean => {
  // A waiter that still has its place in a queue is in the same attempt, unless this query creates
  // a new entry.
  const isQueued =
    attempt.entries.some((entry) => entry.created.queued && entry.to > query.at) &&
    !createdBy.has(query);
  if (isQueued) return true;
  // A retry sends the attempt's first query again, or a query that had stored an entry.
  const isRetry = attempt.queries.some(
    (earlier, index) =>
      (index === 0 || createdBy.has(earlier)) &&
      earlier.shape === query.shape &&
      earlier.node === query.node,
  );
  const followsAtOnce = query.at - attempt.to < ROUND_TRIP;
  return !isRetry && followsAtOnce;
};

/** The previous attempt ends at this query at the latest. */
const beginAttempt = (query: Exchange, previous: Attempt | undefined): Attempt => {
  if (previous) previous.to = Math.min(previous.to, query.at);
  return { queries: [query], entries: [], from: query.at, to: query.at };
};

/**
 * Returns the attempts in the order of time. A query can begin an attempt if it has created an
 * entry, or if `mayAcquire` accepts it.
 */
export const attemptsIn = (
  { queries, entries, holds }: KeyActivity,
  mayAcquire: (query: Exchange) => boolean,
  traffic: Traffic,
): Attempt[] => {
  const createdBy = grouped(entries, ({ created }) => created.exchange);
  // No attempt spans the start or the end of a hold. These times are sorted latest first, so that
  // `pop` removes the earliest.
  const holdBoundaries = holds.flatMap(({ from, to }) => [from, to]).toSorted((a, b) => b - a);
  const nextBoundary = (): Nanos => holdBoundaries.at(-1) ?? NEVER;
  const attempts: Attempt[] = [];
  let current: Attempt | undefined;
  for (const query of queries) {
    while (nextBoundary() < query.at) {
      holdBoundaries.pop();
      current = undefined;
    }
    const created = createdBy.get(query) ?? [];
    if (current && continuesAttempt(current, query, createdBy)) {
      current.queries.push(query);
    } else if (created.length > 0 || mayAcquire(query)) {
      current = beginAttempt(query, current);
      attempts.push(current);
    } else {
      continue;
    }
    current.entries.push(...created);
    // The attempt lasts until its queries are answered and its places in a queue are gone, but not
    // into a hold.
    const waitsUntil = created.flatMap((entry) => (entry.created.queued ? entry.to : []));
    current.to = Math.min(
      nextBoundary(),
      Math.max(current.to, settledAt(query, traffic), ...waitsUntil),
    );
  }
  return attempts;
};
