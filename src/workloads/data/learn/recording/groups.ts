/** Puts the recorded requests into groups, of which one request each is raced. */

import { lastingWrites } from '../../../../history/call-effects.ts';
import { grouped } from '../../../../model/grouped.ts';
import type { RouteLeftOut } from '../../../../model/stored/recording.ts';
import { distinctShapesOf, type RecordedRequest } from './recording.ts';
import * as words from './recording-words.ts';

const MOST_GROUPS_OF_ROUTE = 10;

export type Group = readonly [RecordedRequest, ...RecordedRequest[]];

export const overlap = (one: RecordedRequest, other: RecordedRequest): boolean =>
  one !== other && one.from < other.to && other.from < one.to;

const writeShapesOf = ({ sent }: RecordedRequest): string[] =>
  distinctShapesOf(lastingWrites(sent));

export const groupsOf = (
  requests: readonly RecordedRequest[],
): { groups: Group[]; refused: RouteLeftOut[]; overLimit: RouteLeftOut[] } => {
  const waiting = requests.filter(({ hasWaited }) => hasWaited);
  // If another request was waiting, the saved state may have half of its work. A request with such
  // a state goes to the end of its group, since the first one is replayed.
  const rankOf = (request: RecordedRequest): number =>
    Number(waiting.some((other) => overlap(request, other) && other.from < request.from));
  const allGroups = [...grouped(requests, ({ kind }) => kind).values()].map((group) =>
    group.sort((one, other) => rankOf(one) - rankOf(other)),
  );
  const acceptedWriteShapes = new Set(
    allGroups.flatMap(([first]) => (first.status < 400 ? writeShapesOf(first) : [])),
  );
  // A refusal is worth a race only if it has a write of its own, as when it counts failed logins.
  const isPlainRefusal = ([first]: Group): boolean =>
    first.status >= 400 && writeShapesOf(first).every((shape) => acceptedWriteShapes.has(shape));
  const refused: RouteLeftOut[] = [];
  const overLimit: RouteLeftOut[] = [];
  const chosen = [...grouped(allGroups, ([first]) => first.route)].flatMap(([route, ofRoute]) => {
    const useful = ofRoute.filter((group) => !isPlainRefusal(group));
    if (useful.length === 0)
      refused.push({ route, why: words.failedWhenRecorded(ofRoute[0][0].status) });
    if (useful.length > MOST_GROUPS_OF_ROUTE) overLimit.push({ route, why: words.TOO_MANY_KINDS });
    return useful
      .toSorted(([one], [other]) => other.tables.length - one.tables.length)
      .slice(0, MOST_GROUPS_OF_ROUTE);
  });
  return { groups: allGroups.filter((group) => chosen.includes(group)), refused, overLimit };
};
