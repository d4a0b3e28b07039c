/**
 * Where an application has no phases, this tells which of its requests belong to a lock or a job,
 * and in which role a copy sends them.
 */
import type { EventOf, HistoryEvent } from '../../../model/event.ts';
import { processOf } from '../../../model/life.ts';

type Request = EventOf<'request'>;

/** A `holder` goes through a whole piece of work. A `waiter` is kept out by another copy's hold. */
export const COPY_ROLES = ['holder', 'waiter'] as const;
export type CopyRole = (typeof COPY_ROLES)[number];

/**
 * A copy takes a job right before its work, and settles it right afterwards. A request of a timer
 * stands there only by chance.
 */
const shapesOfJob = (events: readonly HistoryEvent[], requests: readonly Request[]): string[] =>
  (['enter', 'exit'] as const).flatMap((type) => {
    const neighbours = events
      .filter((event) => event.type === type)
      .flatMap(({ writer, at }) => {
        const own = requests.filter(({ by }) => by === processOf(writer));
        return (
          (type === 'enter'
            ? own.findLast((request) => request.at < at)
            : own.find((request) => request.at > at)
          )?.shape ?? []
        );
      });
    return neighbours.filter(
      (shape) => 2 * neighbours.filter((other) => other === shape).length >= neighbours.length,
    );
  });

/** The requests of copies that got no work while another one was kept inside. */
const requestsOfWaiters = (
  events: readonly HistoryEvent[],
  requests: readonly Request[],
): Request[] =>
  events.flatMap((kept) => {
    if (kept.type !== 'kept') return [];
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
 * By shape. A request has no role if it concerns neither the lock nor the job, such as one that
 * adds a job.
 * @param events the learning step, in which a holder is kept inside
 * @param isLockKnown without it, any request may be the lock's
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
      relevant.some((one) => one.shape === shape && roleOf(one) === role),
    );
  return new Map(
    [...new Set(requests.map(({ shape }) => shape))].map((shape) => [shape, rolesOf(shape)]),
  );
};
