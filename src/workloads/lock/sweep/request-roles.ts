/**
 * For some applications, such as job queues, the test cannot tell acquiring from holding or
 * releasing. This file finds out which of their queries are still worth a fault: those that belong
 * to the lock or to a job. It also finds whether a holder or a waiter sends each query, so that a
 * later run can put an instance into that state again.
 *
 * In the history, `enter` and `exit` mark a piece of work, and `kept` says that the test has
 * prolonged it.
 */

import type { EventOf, HistoryEvent } from '../../../model/event.ts';
import { processOf } from '../../../model/life.ts';

type Request = EventOf<'request'>;

/**
 * A `holder` goes through a whole piece of work. A `waiter` is kept out by another instance's hold.
 */
export const COPY_ROLES = ['holder', 'waiter'] as const;
export type CopyRole = (typeof COPY_ROLES)[number];

/**
 * The shapes that come directly before, or directly after, at least half of the pieces of work. An
 * instance takes a job right before its work, and settles it right afterwards. A query of a timer
 * stands there only by chance.
 */
const shapesOfJob = (events: readonly HistoryEvent[], requests: readonly Request[]): string[] =>
  (['enter', 'exit'] as const).flatMap((type) => {
    const neighbours = events
      .filter((event) => event.type === type)
      .flatMap(({ writer, at }) => {
        const own = requests.filter(({ by }) => by === processOf(writer));
        const neighbour =
          type === 'enter'
            ? own.findLast((request) => request.at < at)
            : own.find((request) => request.at > at);
        return neighbour?.shape ?? [];
      });
    // A shape is listed once for each piece of work that it adjoins.
    return neighbours.filter(
      (shape) => 2 * neighbours.filter((other) => other === shape).length >= neighbours.length,
    );
  });

/** The queries of instances that got no work while another one was kept inside. */
const requestsOfWaiters = (
  events: readonly HistoryEvent[],
  requests: readonly Request[],
): Request[] =>
  events.flatMap((kept) => {
    if (kept.type !== 'kept') return [];
    // `op` identifies the piece of work.
    const end =
      events.find((event) => event.type === 'exit' && event.op === kept.op)?.at ?? kept.at;
    const isMeanwhile = ({ at }: HistoryEvent): boolean => at >= kept.at && at < end;
    const working = [
      kept,
      ...events.filter((event) => event.type === 'enter' && isMeanwhile(event)),
    ].map(({ writer }) => processOf(writer));
    return requests.filter((request) => isMeanwhile(request) && !working.includes(request.by));
  });

/**
 * The senders of each shape. A query gets none if it concerns neither the lock nor the job, such as
 * one that adds a job.
 * @param events a part of the history in which the test has prolonged a piece of work
 * @param isLockKnown the test knows the lock's key, so the topic `other` marks the queries that do
 *   not concern it. Otherwise any query may be the lock's.
 */
export const rolesByShape = (
  events: readonly HistoryEvent[],
  requests: readonly Request[],
  isLockKnown: boolean,
): ReadonlyMap<string, readonly CopyRole[]> => {
  const ofJob = new Set(shapesOfJob(events, requests));
  const ofWaiters = new Set(requestsOfWaiters(events, requests));
  const relevant = requests.filter(
    ({ topic, shape }) => !isLockKnown || topic !== 'other' || ofJob.has(shape),
  );
  const roleOf = (request: Request): CopyRole => (ofWaiters.has(request) ? 'waiter' : 'holder');
  const rolesOf = (shape: string): CopyRole[] =>
    COPY_ROLES.filter((role) =>
      relevant.some((request) => request.shape === shape && roleOf(request) === role),
    );
  return new Map(
    [...new Set(requests.map(({ shape }) => shape))].map((shape) => [shape, rolesOf(shape)]),
  );
};
