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
import { processOf } from '../../../model/incarnation.ts';

type Query = EventOf<'request'>;

/**
 * A `holder` goes through a whole piece of work. A `waiter` is kept out by another instance's hold.
 */
export const SENDERS = ['holder', 'waiter'] as const;
export type Sender = (typeof SENDERS)[number];

/**
 * The shapes that come directly before, or directly after, at least half of the pieces of work. An
 * instance takes a job right before its work, and acknowledges it right afterwards. A query of a
 * timer comes next to the work only by chance.
 */
const shapesOfJob = (events: readonly HistoryEvent[], queries: readonly Query[]): string[] =>
  (['enter', 'exit'] as const).flatMap((type) => {
    const adjacentShapes = events
      .filter((event) => event.type === type)
      .flatMap(({ writer, at }) => {
        const ownQueries = queries.filter(({ by }) => by === processOf(writer));
        const neighbour =
          type === 'enter'
            ? ownQueries.findLast((query) => query.at < at)
            : ownQueries.find((query) => query.at > at);
        return neighbour?.shape ?? [];
      });
    // A shape is listed once for each piece of work that it adjoins.
    return adjacentShapes.filter(
      (shape) =>
        2 * adjacentShapes.filter((other) => other === shape).length >= adjacentShapes.length,
    );
  });

/** The queries of instances that got no work while another one was kept inside. */
const queriesOfWaiters = (events: readonly HistoryEvent[], queries: readonly Query[]): Query[] =>
  events.flatMap((kept) => {
    if (kept.type !== 'kept') return [];
    // `op` identifies the piece of work.
    const end =
      events.find((event) => event.type === 'exit' && event.op === kept.op)?.at ?? kept.at;
    const isMeanwhile = ({ at }: HistoryEvent): boolean => at >= kept.at && at < end;
    const workingInstances = [
      kept,
      ...events.filter((event) => event.type === 'enter' && isMeanwhile(event)),
    ].map(({ writer }) => processOf(writer));
    return queries.filter((query) => isMeanwhile(query) && !workingInstances.includes(query.by));
  });

/**
 * The senders of each shape. A query gets none if it concerns neither the lock nor the job, such as
 * one that adds a job.
 * @param events a part of the history in which the test has prolonged a piece of work
 * @param isLockKnown the test knows the lock's key, so the topic `other` marks the queries that do
 *   not concern it. Otherwise any query may be the lock's.
 */
export const sendersByShape = (
  events: readonly HistoryEvent[],
  queries: readonly Query[],
  isLockKnown: boolean,
): ReadonlyMap<string, readonly Sender[]> => {
  const jobShapes = new Set(shapesOfJob(events, queries));
  const waiterQueries = new Set(queriesOfWaiters(events, queries));
  const relevant = queries.filter(
    ({ topic, shape }) => !isLockKnown || topic !== 'other' || jobShapes.has(shape),
  );
  const senderOf = (query: Query): Sender => (waiterQueries.has(query) ? 'waiter' : 'holder');
  const sendersOf = (shape: string): Sender[] =>
    SENDERS.filter((sender) =>
      relevant.some((query) => query.shape === shape && senderOf(query) === sender),
    );
  return new Map(
    [...new Set(queries.map(({ shape }) => shape))].map((shape) => [shape, sendersOf(shape)]),
  );
};
