/**
 * What runs and reports store about a recorded client. The requests themselves may have passwords,
 * so they stay in memory, and everything here names them only by their routes.
 */

import type { Pair } from './app-request.ts';
import type { PairCounts, RecordingFacts, RouteLeftOut } from './stored/recording.ts';

/** Finds a request again, in another recording of the same client. */
export interface RequestLocator {
  /** Such as `POST /orders/{id}/pay`. */
  readonly route: string;
  /** A digest of the shapes of its writes. */
  readonly queries: string;
  /** Its place among the recorded requests of its route, from 0. */
  readonly position: number;
}

/** The data as it was just before or just after a recorded request. */
export interface StateLocator {
  readonly moment: 'before' | 'after';
  readonly request: RequestLocator;
}

/** How a request is answered when it does its work. */
export interface UsualAnswer {
  readonly status: number;
  /** The path to which it redirects, with `{id}` in place of each id. */
  readonly redirect?: string | undefined;
}

/** The recorded request, and the data, from which a profile was learned. */
export interface RecordedCall extends UsualAnswer {
  readonly request: RequestLocator;
  readonly state: StateLocator;
  /** The tables that it writes, or else the prefixes of its keys. */
  readonly writes: readonly string[];
  /** Only the instance that has served the client accepts it, as with a session in memory. */
  readonly isSticky?: true;
  /** The shapes of the writes that it makes only on data that has grown older. They are no places. */
  readonly agedWrites?: readonly string[];
}

/** Two recorded requests, and data on which each of them does its work. */
export interface RecordedPair {
  /** The positions of their profiles. */
  readonly pair: Pair;
  readonly requests: readonly [RequestLocator, RequestLocator];
  readonly state: StateLocator;
  /** One of them only makes the writes that come with any request, so the pair is raced last. */
  readonly isRoutine?: true;
}

export const withRoutesLeftOut = (
  facts: RecordingFacts,
  more: readonly RouteLeftOut[],
): RecordingFacts => ({
  ...facts,
  leftOut: [
    ...new Map(
      [...facts.leftOut, ...more].map((leftOut) => [`${leftOut.route} ${leftOut.why}`, leftOut]),
    ).values(),
  ],
});

/**
 * Joins two parts of `--shard`. Each has run the client itself, and a part cannot race its share of
 * a route that it has not seen.
 */
export const joinedRecordings = (first: RecordingFacts, second: RecordingFacts): RecordingFacts => {
  const routes = [...new Set([...first.routes, ...second.routes])];
  const missedByOnePart = routes
    .filter((route) => !first.routes.includes(route) || !second.routes.includes(route))
    .map(
      (route): RouteLeftOut => ({
        route,
        why: 'only some parts of --shard could record and replay it',
        isBroken: true,
      }),
    );
  const sticky = [...new Set([...first.sticky, ...second.sticky])];
  const sumOf = (name: keyof PairCounts): number => first.pairs[name] + second.pairs[name];
  const pairs = {
    unrelated: sumOf('unrelated'),
    withoutData: sumOf('withoutData'),
    overLimit: sumOf('overLimit'),
    left: sumOf('left'),
  };
  return withRoutesLeftOut({ ...first, routes, sticky, pairs }, [
    ...second.leftOut,
    ...missedByOnePart,
  ]);
};
