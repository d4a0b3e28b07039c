/**
 * Sorts the queries of an application's workers by the call whose job has sent them. Nothing on the
 * wire says that, but a trial's timing does: while the first call or its job is held back, any
 * further work must be that of the rival.
 */

import { doneAt } from '../../history/call-effects.ts';
import type { Exchange } from '../../history/traffic.ts';
import type { RaceLine } from '../../model/stored/data-lines.ts';

/** Returns a function that tells whether a worker's query belongs to the rival's job. */
const rivalTestOf = (
  queries: readonly Exchange[],
  { releasedAt, keptOut, job, fault }: RaceLine,
  held: Exchange | undefined,
): ((query: Exchange) => boolean) => {
  const hasNoRival = job !== undefined;
  if (hasNoRival) return () => false;
  // A blocking fetch is sent long before its job exists, so its reply says when it happened.
  const timeOf = (query: Exchange): number => (query.listens ? doneAt(query) : query.at);
  const earliest = (candidates: readonly Exchange[]): Exchange | undefined =>
    candidates.toSorted((one, other) => timeOf(one) - timeOf(other))[0];
  // The calls began at once, so the job that begins first is taken for that of the first call.
  if (!held) {
    const { by, connection } = earliest(queries.filter(({ listens }) => !listens)) ?? {};
    const areInOneWorker = queries.every((query) => query.by === by);
    return (query) => (areInOneWorker ? query.connection !== connection : query.by !== by);
  }
  const isBeforeDelay = (query: Exchange): boolean => query === held || timeOf(query) < held.at;
  // The kill has ended the first call, so any later job belongs to the rival, which is the client's
  // retry.
  if (fault === 'kill') return (query) => !isBeforeDelay(query);
  const duringDelay = queries.filter(
    (query) => !isBeforeDelay(query) && timeOf(query) < releasedAt,
  );
  // A worker was held. The rival's job is what the other workers send from then on, and what the
  // held worker sends on other connections during the delay. If that job was kept out, it goes on
  // over the same connections afterwards.
  if (queries.includes(held)) {
    const rivalConnections = duringDelay.map(({ connection }) => connection);
    return (query) =>
      !isBeforeDelay(query) &&
      query.connection !== held.connection &&
      (query.by !== held.by ||
        duringDelay.includes(query) ||
        (keptOut !== undefined && rivalConnections.includes(query.connection)));
  }
  // A query of web was held, so any work during the delay is the rival's. If the rival was kept
  // out, both jobs come after the delay, and the rival's is taken to be the second.
  const firstWorker = earliest(queries.filter((query) => timeOf(query) >= releasedAt))?.by;
  return (query) =>
    duringDelay.includes(query) ||
    (keptOut !== undefined && !isBeforeDelay(query) && query.by !== firstWorker);
};

export const jobsOfCalls = (
  queries: readonly Exchange[],
  race: RaceLine,
  held: Exchange | undefined,
): { first: Exchange[]; rival: Exchange[] } => {
  const isOfRival = rivalTestOf(queries, race, held);
  return { first: queries.filter((query) => !isOfRival(query)), rival: queries.filter(isOfRival) };
};
