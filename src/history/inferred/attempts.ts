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
  readonly requests: [Exchange, ...Exchange[]];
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

type EntriesByRequest = ReadonlyMap<Exchange | undefined, readonly Entry[]>;

/** Whether the query belongs to this attempt, and does not begin a new one. */
const continues = (attempt: Attempt, request: Exchange, createdBy: EntriesByRequest): boolean => {
  // A waiter keeps its place in a queue for as long as it waits, whatever it reads meanwhile.
  const isQueued =
    attempt.entries.some((entry) => entry.created.queued && entry.to > request.at) &&
    !createdBy.has(request);
  if (isQueued) return true;
  // A retry sends the attempt's first query again, or a query that had stored an entry.
  const isRepeat = attempt.requests.some(
    (earlier, index) =>
      (index === 0 || createdBy.has(earlier)) &&
      earlier.shape === request.shape &&
      earlier.node === request.node,
  );
  const followsAtOnce = request.at - attempt.to < ROUND_TRIP;
  return !isRepeat && followsAtOnce;
};

/** The previous attempt ends at this query at the latest. */
const beginAttempt = (request: Exchange, previous: Attempt | undefined): Attempt => {
  if (previous) previous.to = Math.min(previous.to, request.at);
  return { requests: [request], entries: [], from: request.at, to: request.at };
};

/** The attempts in the order of time. `mayAsk` says whether a query can begin an attempt. */
export const attemptsIn = (
  { requests, entries, holds }: KeyActivity,
  mayAsk: (request: Exchange) => boolean,
  traffic: Traffic,
): Attempt[] => {
  const createdBy = grouped(entries, ({ created }) => created.exchange);
  // No attempt spans the start or the end of a hold. These times are sorted latest first, so that
  // `pop` removes the earliest.
  const bounds = holds.flatMap(({ from, to }) => [from, to]).toSorted((a, b) => b - a);
  const nextBound = (): Nanos => bounds.at(-1) ?? NEVER;
  const attempts: Attempt[] = [];
  let open: Attempt | undefined;
  for (const request of requests) {
    while (nextBound() < request.at) {
      bounds.pop();
      open = undefined;
    }
    const created = createdBy.get(request) ?? [];
    if (open && continues(open, request, createdBy)) {
      open.requests.push(request);
    } else if (created.length > 0 || mayAsk(request)) {
      open = beginAttempt(request, open);
      attempts.push(open);
    } else {
      continue;
    }
    open.entries.push(...created);
    // The attempt lasts until its queries are answered and its places in a queue are gone, but not
    // into a hold.
    const waitsUntil = created.flatMap((entry) => (entry.created.queued ? entry.to : []));
    open.to = Math.min(nextBound(), Math.max(open.to, settledAt(request, traffic), ...waitsUntil));
  }
  return attempts;
};
