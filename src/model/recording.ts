/**
 * What runs and reports store about a recorded client. The requests themselves may have passwords,
 * so they stay in memory, and everything here names them only by their routes.
 */

import type { PairCounts, RecordingFacts, RouteLeftOut } from './stored/recording.ts';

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
