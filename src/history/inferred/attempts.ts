/**
 * Groups the requests of one process for one key into attempts. An attempt is a run of requests
 * that follow each other without a pause.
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
  /** The entries that its requests created. */
  readonly entries: Entry[];
  readonly from: Nanos;
  /** When it got its last reply, or stopped waiting in a queue. */
  to: Nanos;
}

/**
 * When the client knew the outcome of a request: at its reply, or else at the end of its
 * connection.
 */
export const settledAt = ({ by, connection, at, reply }: Exchange, traffic: Traffic): Nanos =>
  reply?.at ??
  traffic
    .connectionsOf(by, at, NEVER)
    .find((one) => one.connection === connection && one.state === 'closed')?.at ??
  NEVER;

/** `mayAsk`: whether a request can begin an attempt. */
export const attemptsIn = (
  { requests, entries, holds }: KeyActivity,
  mayAsk: (request: Exchange) => boolean,
  traffic: Traffic,
): Attempt[] => {
  const createdBy = grouped(entries, ({ created }) => created.exchange);
  // No attempt spans the start or the end of a hold.
  const bounds = holds.flatMap(({ from, to }) => [from, to]).toSorted((one, other) => other - one);
  const attempts: Attempt[] = [];
  let open: Attempt | undefined;
  for (const request of requests) {
    for (; (bounds.at(-1) ?? NEVER) < request.at; bounds.pop()) open = undefined;
    const created = createdBy.get(request) ?? [];
    const isRepeat = open?.requests.some(
      (earlier, index) =>
        (index === 0 || createdBy.has(earlier)) &&
        earlier.shape === request.shape &&
        earlier.node === request.node,
    );
    // A waiter keeps its place in a queue for as long as it waits, whatever it reads meanwhile.
    const isQueued =
      open?.entries.some((entry) => entry.created.queued && entry.to > request.at) &&
      created.length === 0;
    if (open && (isQueued || (!isRepeat && request.at - open.to < ROUND_TRIP))) {
      open.requests.push(request);
    } else if (created.length > 0 || mayAsk(request)) {
      if (open) open.to = Math.min(open.to, request.at);
      open = { requests: [request], entries: [], from: request.at, to: request.at };
      attempts.push(open);
    } else {
      continue;
    }
    open.entries.push(...created);
    const waitsUntil = created.flatMap((entry) => (entry.created.queued ? entry.to : []));
    open.to = Math.min(
      bounds.at(-1) ?? NEVER,
      Math.max(open.to, settledAt(request, traffic), ...waitsUntil),
    );
  }
  return attempts;
};
