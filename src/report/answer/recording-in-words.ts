/**
 * Says what the test has recorded of the user's client, what it has raced, and what it has left
 * out.
 */

import { grouped } from '../../model/grouped.ts';
import { list, plural } from '../../model/phrases.ts';
import { shellWords } from '../../model/shell-words.ts';
import type { RecordingFacts, RouteLeftOut } from '../../model/stored/recording.ts';
import type { StreamedRoutes } from '../../model/stored/recovery-facts.ts';
import { firstNames } from './first-names.ts';

const routesByReason = (leftOut: readonly RouteLeftOut[]): [string, string[]][] =>
  [...grouped(leftOut, ({ why }) => why)].map(([why, alike]) => [
    why,
    alike.map(({ route }) => route),
  ]);

export const recordingInWords = ({ requests, writing, routes }: RecordingFacts): string => {
  const chosen =
    routes.length > 0
      ? `It chose ${plural(routes.length, 'route')} to race: ${firstNames(routes)}.`
      : 'It could replay none of them.';
  return `The test recorded ${plural(requests, 'request')}, of which ${writing} changed data. ${chosen}`;
};

/** Empty if no route can be repeated, which the answer of `recovery` says. */
export const streamInWords = (streamed: StreamedRoutes | undefined): string[] =>
  streamed?.routes.length
    ? [`To check the recovery, the test repeats ${list(streamed.routes)} of your client.`]
    : [];

/** Each gap follows the words "Not tested:". */
export const gapsOfStream = (streamed: StreamedRoutes | undefined): string[] =>
  routesByReason(streamed?.leftOut ?? []).map(
    ([why, routes]) => `the recovery of ${firstNames(routes)} (${why})`,
  );

/** Each sentence is an open question. */
export const brokenReplaysInWords = (facts: RecordingFacts | undefined): string[] =>
  routesByReason(facts?.leftOut.filter(({ isBroken }) => isBroken) ?? []).map(
    ([why, routes]) =>
      `${list(routes)} could not be replayed: ${why}. To pass without such a request, add ${shellWords(routes.flatMap((route) => ['--skip-route', route]))}.`,
  );

/** Each gap follows the words "Not tested:". An item is false if its gap does not apply. */
export const gapsOfRecording = (facts: RecordingFacts | undefined): (string | false)[] => {
  if (!facts) return [];
  const { leftOut, routes: raced, sticky, pairs } = facts;
  const nameOf = (route: string): string =>
    raced.includes(route) ? `some requests to ${route}` : route;
  return [
    ...routesByReason(leftOut.filter(({ isBroken }) => !isBroken)).map(
      ([why, routes]) => `${firstNames(routes.map(nameOf))} (${why})`,
    ),
    sticky.length > 0 &&
      `faults, and races between two instances, for ${firstNames(sticky)} (only the instance that served your client accepts them, as with a session in its memory, so they were raced within that one)`,
    pairs.withoutData > 0 &&
      `${plural(pairs.withoutData, 'pair')} of requests that never both worked on the same recorded data`,
    pairs.overLimit > 0 &&
      `${plural(pairs.overLimit, 'further pair')} of requests (to reach them, choose fewer routes with --route)`,
    'requests that your client did not send, and two users unless it used both',
  ];
};
