/** Chooses the queries whose stacks are compared with that of a finding's marked query. */

import type { CallQuery } from '../../../../model/stored/call-query.ts';

const sharesData = (one: CallQuery, other: CallQuery): boolean =>
  one.touches?.some((name) => other.touches?.includes(name)) === true;

/**
 * Keeps the queries that every call sends from its own code, in the same process as `marked`. That
 * rules out commits, and the queries of background work, of a queue and of a cold instance.
 */
const comparableTo = (marked: CallQuery, places: readonly CallQuery[]): CallQuery[] =>
  places.filter(
    ({ worker, role, isShared, isQueue, isFirstOnly }) =>
      worker === marked.worker && role !== 'commit' && !isShared && !isQueue && !isFirstOnly,
  );

/**
 * The other half of a check and its action, if no experiment has named one. For a write, that is
 * the last query on its data before it. For a read, it is the next write, preferably to its data.
 */
export const counterpartOf = (
  marked: CallQuery,
  places: readonly CallQuery[],
): CallQuery | undefined => {
  const position = places.indexOf(marked);
  const isOnSameData = (other: CallQuery): boolean => sharesData(marked, other);
  if (marked.writes) return comparableTo(marked, places.slice(0, position)).findLast(isOnSameData);
  const writes = comparableTo(marked, places.slice(position + 1)).filter(({ writes }) => writes);
  return writes.find(isOnSameData) ?? writes[0];
};

/**
 * The neighbour of a query without a trace, on the side of `traced`. A function that sends those
 * two also sends all queries between them, so the neighbour never leads too far out.
 */
export const standInFor = (
  untraced: CallQuery,
  traced: CallQuery,
  places: readonly CallQuery[],
): CallQuery | undefined => {
  const from = places.indexOf(untraced);
  const to = places.indexOf(traced);
  const between = from < to ? places.slice(from + 1, to) : places.slice(to + 1, from).reverse();
  const candidates = comparableTo(traced, between);
  // An ORM may send several queries for one line, whose errors would all be caught alike.
  const isOtherStep = (other: CallQuery): boolean =>
    other.writes !== untraced.writes || !sharesData(untraced, other);
  return candidates.find(isOtherStep) ?? candidates[0];
};

/**
 * Prefers a query on other data, which is least likely to come from the same line. Among those, it
 * prefers a read for a read and a write for a write, which go through the same wrappers.
 */
export const controlFor = (
  marked: CallQuery,
  places: readonly CallQuery[],
): CallQuery | undefined => {
  const touchesOtherData = (other: CallQuery): boolean =>
    Boolean(other.touches?.length) && !sharesData(marked, other);
  const candidates = comparableTo(marked, places)
    .filter(({ node }) => node === marked.node)
    .filter((other) => other.shape !== marked.shape || touchesOtherData(other));
  const onOtherData = candidates.filter(touchesOtherData);
  return (
    onOtherData.find(({ writes }) => writes === marked.writes) ?? onOtherData[0] ?? candidates[0]
  );
};
