/**
 * Picks the queries of one trial out of a run's history, and sorts them by the call that sent them.
 */

import { unsharedBackground, withoutBackground } from '../../history/background.ts';
import { hasSucceeded, isWork, missingFrom } from '../../history/call-queries.ts';
import type { RunState } from '../../history/run-state.ts';
import { type Exchange, serverOf } from '../../history/traffic.ts';
import { isStickyPair, profilesOfTrial } from '../../model/call-profile.ts';
import { grouped } from '../../model/grouped.ts';
import type { CallProfile } from '../../model/stored/call-profile.ts';
import type { RaceLine } from '../../model/stored/data-lines.ts';
import type { Difference } from '../../model/stored/difference.ts';
import type { Nanos } from '../../model/time.ts';
import { instanceInWords, WEB_INSTANCES, workerOf } from '../../model/workers.ts';
import { jobsOfCalls } from './jobs-of-calls.ts';

/** The record of a trial, with the time `at` which both of its calls had ended. */
export type Race = RaceLine & { readonly at: Nanos };

export const haveSameRequest = ({ names }: Race): boolean => names?.[0] === names?.[1];

export interface Interleaving {
  readonly first: readonly Exchange[];
  readonly rival: readonly Exchange[];
  /** The query of `first` that was held back. Undefined if the calls simply began at once. */
  readonly held: Exchange | undefined;
  /** Both calls went to one instance, so which call sent which query may be a guess. */
  readonly isOneInstance: boolean;
  /**
   * Although both calls went to one instance, the delay and the connections show which call has
   * sent each query.
   */
  readonly areToldApart?: boolean;
  /** Both calls went to one instance, and the rival's queries are those sent during the delay. */
  readonly isSplitByTime?: boolean;
  /** The signatures of the queries that the two calls usually send. Empty if they are unknown. */
  readonly usual: readonly string[];
  /** The profile of the first call, if the history has it. */
  readonly profile?: CallProfile | undefined;
  /** The application's roles. Absent for a single command. */
  readonly roles?: readonly string[] | undefined;
  /** How the two calls have ended, if the serial check has failed. */
  readonly difference?: Difference | undefined;
}

/** The name of an instance that users read, such as `c1` or `worker-2`. */
export const nameOf = (instance: string, { roles = [] }: Pick<Interleaving, 'roles'>): string =>
  instanceInWords(roles, instance);

/**
 * Splits the queries of two calls to one instance: whatever was sent while `held` was held back is
 * the rival's. If the rival was blocked in the database, so are the later queries on its
 * connection.
 */
const splitByTime = (
  queries: readonly Exchange[],
  held: Exchange,
  { releasedAt, keptOut }: Race,
): Pick<Interleaving, 'first' | 'rival'> => {
  const isDuringDelay = ({ line, at }: Exchange): boolean => line > held.line && at < releasedAt;
  const blocked = keptOut === 'blocked' ? queries.findLast(isDuringDelay) : undefined;
  const isOfRival = (query: Exchange): boolean =>
    isDuringDelay(query) || (query.connection === blocked?.connection && query.line > blocked.line);
  return { first: queries.filter((query) => !isOfRival(query)), rival: queries.filter(isOfRival) };
};

/** How many of the signatures belong to queries of this shape. */
export const countOfShape = (signatures: readonly string[], shape: string): number =>
  signatures.filter((signature) => signature.includes(` ${shape}: `)).length;

const hasShapeOf = (signatures: readonly string[], { shape }: Exchange): boolean =>
  countOfShape(signatures, shape) > 0;

/**
 * The fallback if nothing shows which of two calls in one process has sent a query. A shape that
 * only one call usually sends belongs to that call. The queries of any other shape are dealt to the
 * two calls alternately.
 */
const dealAlternately = (
  queries: readonly Exchange[],
  usual: Readonly<Record<'first' | 'rival', readonly string[]>>,
): Pick<Interleaving, 'first' | 'rival'> => {
  const shapes = [...grouped(queries, (query) => `${serverOf(query)} ${query.shape}`).values()];
  const ofFirst = new Set(
    shapes.flatMap((alike) => {
      const isUsualInFirst = hasShapeOf(usual.first, alike[0]);
      const isUnique = isUsualInFirst !== hasShapeOf(usual.rival, alike[0]);
      return alike.filter((_, index) => (isUnique ? isUsualInFirst : index % 2 === 0));
    }),
  );
  return {
    first: queries.filter((query) => ofFirst.has(query)),
    rival: queries.filter((query) => !ofFirst.has(query)),
  };
};

/**
 * The queries with which the two calls may have read or changed data. Background traffic, such as
 * polls, is left out, and so are the commits of empty transactions.
 */
export const interleavingOf = (
  race: Race,
  { traffic, begin, subject }: RunState,
  profile: CallProfile | undefined,
): Interleaving => {
  const profiles = profile && profilesOfTrial(profile, race);
  const usual = { first: profiles?.held.first ?? [], rival: profiles?.rival.first ?? [] };
  const background =
    profiles &&
    unsharedBackground({
      ...profiles.held,
      requests: [...profiles.held.requests, ...profiles.rival.requests],
    });
  const held = traffic.exchange(race.request);
  const { roles } = subject;
  const firstInstance = race.home ?? race.first;
  // A query is selected by the time of its reply. In an application that works in a loop, the first
  // query of a call was already sent when the previous call ended.
  const queriesOf = (instance: string, since: Nanos): Exchange[] => {
    const isInTime = ({ reply }: Exchange): boolean =>
      reply !== undefined && reply.at >= since && reply.at <= race.at;
    const sent = traffic
      .sentBy(instance, 0, race.at)
      .filter((query) => query === held || (isInTime(query) && isWork(query)))
      // A worker's wait for a job has no part in a call until it brings one.
      .filter((query) => !(workerOf(roles, instance) && query.listens && !hasSucceeded(query)));
    const foreground = new Set(withoutBackground(sent, background));
    return sent.filter((query) => query === held || foreground.has(query));
  };
  // The work of one request may be done by either web instance, or by both.
  const isOneRequest = race.leaderChange !== undefined || race.interruption !== undefined;
  const isOneInstance = firstInstance === race.rival && !race.job && !isOneRequest;
  // A sticky request is accepted by only one instance, so both calls had to go there.
  const isSticky = profile !== undefined && isStickyPair(profile, race.pair);
  const areToldApart = isSticky && (race.hasRivalEnded === true || race.keptOut === 'blocked');
  const isSplitByTime = isOneInstance && (race.keptOut === undefined || areToldApart);
  const splitWebQueries = (): Pick<Interleaving, 'first' | 'rival'> => {
    const ofFirst = queriesOf(firstInstance, race.from);
    if (race.job) return { first: ofFirst, rival: [] };
    if (isOneRequest) {
      const others = WEB_INSTANCES.filter((instance) => instance !== firstInstance);
      return { first: ofFirst, rival: others.flatMap((other) => queriesOf(other, race.from)) };
    }
    if (isOneInstance) {
      return held && isSplitByTime
        ? splitByTime(ofFirst, held, race)
        : dealAlternately(ofFirst, usual);
    }
    return {
      // If the instance was killed, its call ended with the held query.
      first: ofFirst.filter(({ line }) => race.fault !== 'kill' || line <= (held?.line ?? 0)),
      rival: queriesOf(race.rival, held?.at ?? race.from),
    };
  };
  const web = splitWebQueries();
  const ofWorkers = begin.contenders
    .filter((instance) => workerOf(roles, instance))
    .flatMap((instance) => queriesOf(instance, race.from));
  const jobs = jobsOfCalls(ofWorkers, race, held);
  return {
    first: inOrder([...web.first, ...jobs.first]),
    rival: inOrder([...web.rival, ...jobs.rival]),
    held,
    isOneInstance,
    ...(areToldApart && { areToldApart }),
    ...(isSplitByTime && { isSplitByTime }),
    usual: [...usual.first, ...missingFrom(usual.first, usual.rival)],
    profile: profiles?.held,
    roles,
  };
};

const inOrder = (queries: readonly Exchange[]): Exchange[] =>
  queries.toSorted((query, other) => query.line - other.line);

/** The queries of both calls, in the order in which they were sent. */
export const bothCalls = ({ first, rival }: Interleaving): Exchange[] =>
  inOrder([...first, ...rival]);

/** Whether a usual call sends a query of this shape. */
export const isUsual = (query: Exchange, { usual }: Interleaving): boolean =>
  hasShapeOf(usual, query);
