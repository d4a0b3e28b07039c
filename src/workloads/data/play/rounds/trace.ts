/**
 * Picks out what the search needs to know of a race with a held query: which answer the held call
 * got at each of its places, and what the others did while it was held.
 */

import { doneAt } from '../../../../history/call-effects.ts';
import { type Exchange, serverOf } from '../../../../history/traffic.ts';
import { bothCalls, type Interleaving } from '../../../../judge/data/interleaving.ts';
import { sessionOf } from '../../../../model/conversation.ts';
import type { CallQuery } from '../../../../model/stored/call-query.ts';
import type { RaceCause } from '../../../../model/stored/data-trial.ts';
import type { Nanos } from '../../../../model/time.ts';
import { keyFamilyOf } from '../../../../model/trap.ts';
import { workerOf } from '../../../../model/workers.ts';

export interface RaceTrace {
  /**
   * Identifies the run. An answer is recorded as a number that means something only within its run,
   * so answers of two runs cannot be compared.
   */
  readonly run: symbol;
  /** What the held role has sent for the held call. */
  readonly own: readonly Exchange[];
  /** The queries of `own` that are places, by their positions in the profile. */
  readonly queries: ReadonlyMap<number, Exchange>;
  /**
   * The positions of the later places that were answered during the hold. The call has not waited
   * for the held query then, as with `Promise.all`.
   */
  readonly overtaking: readonly number[];
  /** The queries of the rival, and of any job, that were answered during the hold. */
  readonly meanwhile: readonly Exchange[];
  /** Their queries that were still waiting in a server when the hold ended. */
  readonly waiting: readonly Exchange[];
  /** The views, and the tables whose changes cause further changes. */
  readonly indirectNames: readonly string[];
}

/** Finds a place among the queries of a call, in the same way as a trap does. */
export const queryAt = (place: CallQuery, own: readonly Exchange[]): Exchange | undefined => {
  const { node, shape, count, followedBy, notOn = [] } = place;
  const counted = own.filter(
    (query) =>
      serverOf(query) === node && query.shape === shape && !notOn.includes(keyFamilyOf(query)),
  )[count - 1];
  if (!counted || followedBy === undefined) return counted;
  return own.find(
    (query) =>
      query.line > counted.line &&
      sessionOf(query) === sessionOf(counted) &&
      query.shape === followedBy,
  );
};

/** Undefined if no query was held, or if both calls went to one instance and their queries mix. */
export const traceOf = (
  calls: Interleaving,
  releasedAt: Nanos,
  ofRun: Pick<RaceTrace, 'run' | 'indirectNames'>,
): RaceTrace | undefined => {
  const { first, held, isOneInstance, profile, roles = [] } = calls;
  if (!held || !profile || (isOneInstance && !calls.areToldApart)) return undefined;
  const worker = workerOf(roles, held.by);
  const own = first.filter(({ by }) => workerOf(roles, by) === worker);
  // The jobs of one call may have gone to both instances. A trap counts the queries of one instance
  // only, so each is searched by itself, beginning with the held one.
  const byInstance = [
    own.filter(({ by }) => by === held.by),
    own.filter(({ by }) => by !== held.by),
  ];
  const queries = profile.requests.flatMap((place, position) => {
    const [query] =
      place.worker === worker ? byInstance.flatMap((sent) => queryAt(place, sent) ?? []) : [];
    return query ? [[position, query] as const] : [];
  });
  const isAnswered = (query: Exchange): boolean => doneAt(query) < releasedAt;
  const overtaking = queries.filter(
    ([position, query]) =>
      !profile.requests[position]?.isShared &&
      query.by === held.by &&
      query.line > held.line &&
      isAnswered(query),
  );
  const asksForJob = ({ by, listens }: Exchange) => listens && workerOf(roles, by) !== undefined;
  const ofRivalAndJobs = (profile.isAsync ? bothCalls(calls) : calls.rival).filter(
    (query) =>
      query.connection !== held.connection && doneAt(query) > held.at && query.at < releasedAt,
  );
  return {
    ...ofRun,
    own,
    queries: new Map(queries),
    overtaking: overtaking.map(([position]) => position),
    meanwhile: ofRivalAndJobs.filter(isAnswered),
    waiting: ofRivalAndJobs.filter((query) => !isAnswered(query) && !asksForJob(query)),
  };
};

/** Whether a place has got the same answer in two races. Undefined if that is not known. */
export const hasSameAnswer = (
  position: number,
  one: RaceTrace,
  other: RaceTrace | undefined,
): boolean | undefined => {
  const answers = [one, other].map((trace) => trace?.queries.get(position)?.reply?.answer);
  if (one.run !== other?.run || answers.includes(undefined)) return undefined;
  return answers[0] === answers[1];
};

/**
 * Replaces the positions in a cause by the ids of this race's queries. The result is `unknown` if
 * the opening query is missing, as when a replay meets code that has changed.
 */
export const causeIn = (
  queries: RaceTrace['queries'] | undefined,
  cause: RaceCause | undefined,
): RaceCause | 'unknown' => {
  const idAt = (position = -1): number | undefined => queries?.get(position)?.id;
  const opensWith = idAt(cause?.opensWith);
  if (!cause || opensWith === undefined) return 'unknown';
  return {
    ...cause,
    opensWith,
    closesWith: idAt(cause.closesWith),
    read: idAt(cause.read),
    write: idAt(cause.write),
    ...(cause.window && {
      window: {
        opensWith: idAt(cause.window.opensWith),
        closesWith: idAt(cause.window.closesWith),
      },
    }),
  };
};
