/**
 * Chooses the pairs of `--request`s that are raced: each request with itself and with every other
 * one, unless the two cannot affect each other. A profile has no `access` if the test has only one
 * request, and that request is always raced.
 */

import { ONLY_PAIR, type Pair, type Side } from '../../../../model/app-request.ts';
import { profilesIn } from '../../../../model/call-profile.ts';
import type { CallProfile } from '../../../../model/stored/call-profile.ts';
import { canConflict } from '../../learn/requests/conflicts.ts';
import type { DataCase } from './plan-data.ts';
import { varied } from './plan-data.ts';

/** @param skipsNone written requests are paired even if they seem to share no data */
export const pairsOf = (
  profile: CallProfile,
  skipsNone = false,
): { raced: Pair[]; skipped: number } => {
  if (profile.recordedPairs)
    return { raced: profile.recordedPairs.map(({ pair }) => pair), skipped: 0 };
  const profiles = profilesIn(profile);
  const all = profiles.flatMap((one, first) =>
    profiles.slice(first).map((other, offset) => ({
      pair: [first, first + offset] as const,
      isRaced: skipsNone || canConflict(one, other),
    })),
  );
  const raced = all.flatMap(({ pair, isRaced }) => (isRaced ? [pair] : []));
  return { raced, skipped: all.length - raced.length };
};

/** Identifies a pair in the name of a trial, by the numbers of its requests, as in `1-with-3`. */
export const pairNameOf = ([first, second]: Pair = ONLY_PAIR): string =>
  `${first + 1}-with-${second + 1}`;

/**
 * Turns a case that was planned for the held call alone into one for a pair of requests. A test
 * with a single request leaves its cases as they are.
 */
export const aimedAtPair = (
  dataCase: DataCase,
  profile: CallProfile,
  pair: Pair,
  heldSide: Side = 1,
): DataCase => {
  if (!profile.others) return dataCase;
  const [first, second] = pair;
  const restores = pair.every((index) => profilesIn(profile)[index]?.restores);
  return {
    ...varied(dataCase, { pair, ...(heldSide === 2 && { heldSide }) }),
    name: `${dataCase.name}-of-${pairNameOf(heldSide === 1 ? pair : [second, first])}`,
    ...(!restores && { isCold: true, isAlone: true }),
  };
};
