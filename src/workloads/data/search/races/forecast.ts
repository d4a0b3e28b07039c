/**
 * Estimates how many races the pairs will need, for the progress display and the number of
 * runs. A walk chooses each race only when the previous one has ended.
 */

import { sum } from '../../../../model/sum.ts';
import type { DataCase } from '../plan/plan-data.ts';
import type { PairRaces } from './pair-races.ts';

/** Before any walk has shown its pace, one place in ten is expected to need a race. */
const FIRST_GUESS = { races: 2, placesPassed: 20 };

/**
 * The races that these pairs are expected to need. A pair's next race is listed once more for each
 * race that is not chosen yet, since it takes about as long.
 */
export const likelyRacesOf = (pairs: readonly PairRaces[]): DataCase[] => {
  const headways = [FIRST_GUESS, ...pairs.map(({ headway }) => headway)];
  const racesPerPlace =
    sum(headways.map(({ races }) => races)) / sum(headways.map(({ placesPassed }) => placesPassed));
  return pairs.flatMap(({ cases, next, headway }) => {
    const length = Math.floor(racesPerPlace * headway.placesAhead);
    return next ? [...cases, ...Array.from({ length }, () => next)] : cases;
  });
};
