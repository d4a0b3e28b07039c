/** Learns from the repeats how each field is read, and where its values come from. */

import { grouped } from '../../../model/grouped.ts';
import { type Field, type Groups, placesIn, type Repeat, valuesIn } from './fields.ts';
import { isCountedId, mayFollowNewIds, type Origin, originOf } from './origins.ts';
import { type Reading, readingOf, steadyRowsAt } from './readings.ts';
import { type ClockFacts, isRenewal } from './renewals.ts';
import { isClockReading, isPrecise, isRefreshed, type Period } from './times.ts';

export interface Rule {
  readonly reading: Reading;
  readonly origin?: Origin | undefined;
}

export interface PlaceRules {
  ruleOf(field: Field): Rule;
  /**
   * Whether a renewal always changes the value. A time in whole seconds may stay the same, if it is
   * renewed within a second of the preparation that wrote it.
   */
  showsEveryRenewal(field: Field): boolean;
  /** One field of each place that the requests write, and whose values are not compared. */
  readonly varying: readonly Field[];
}

const EXACT: Rule = { reading: 'exact' };
const COUNTED: Rule = { reading: 'changed', origin: 'counter' };

const precomputedByRepeat = <T>(groups: Groups, derive: (fields: Field[]) => T) => {
  const results = new Map(
    groups.flat().map((repeat) => [repeat, derive(repeat.rows.flatMap(({ fields }) => fields))]),
  );
  return (repeat: Repeat): T => results.get(repeat) as T;
};

const hadNoRecentTime = (fields: readonly Field[], now: Period): boolean =>
  fields.every(({ old = [] }) =>
    old.every(({ value }) => !isClockReading(value, now) && !isRefreshed(value, value, now)),
  );

export const placeRulesOf = (groups: Groups, now: ClockFacts): PlaceRules => {
  const places = [...placesIn(groups)];
  const readings = new Map(
    places.map(([place, placeFields]) => [place, readingOf(placeFields, groups, now)]),
  );
  const varies = ({ place }: Field): boolean =>
    !['exact', 'unordered', undefined].includes(readings.get(place));
  const preparedValuesIn = precomputedByRepeat(
    groups,
    (fields) =>
      new Set(
        valuesIn(fields.filter((candidate) => candidate.part === 'before' && varies(candidate))),
      ),
  );
  const newIdsIn = precomputedByRepeat(groups, (fields) =>
    grouped(
      fields.filter((candidate) => candidate.row.kind === 'new' && isCountedId(candidate)),
      (candidate) => valuesIn([candidate]).join(),
    ),
  );
  const rules = new Map(
    places.map(([place, placeFields]): [string, Rule] => {
      const reading = readings.get(place) as Reading;
      if (varies(placeFields[0]))
        return [place, { reading, origin: originOf(placeFields, groups, preparedValuesIn, now) }];
      // The repeats may agree on the ids of a sequence, but two requests at once draw them in any
      // order.
      const isCounted = placeFields.some(
        (candidate) => candidate.row.kind === 'new' && isCountedId(candidate),
      );
      return [
        place,
        isCounted || mayFollowNewIds(placeFields, groups, newIdsIn) ? COUNTED : { reading },
      ];
    }),
  );
  const writtenPlaces = places.filter(([, [{ part }]]) => part !== 'before');
  const steadyRows = new Map(
    writtenPlaces
      .filter(([, [field]]) => varies(field))
      .map(([place]) => [place, steadyRowsAt(place, groups, now)]),
  );
  // A changed row that gets the same value in all repeats is compared exactly, even if its place
  // varies in other rows.
  const isSteady = (field: Field): boolean =>
    field.old !== undefined &&
    steadyRows.get(field.place)?.(field) === true &&
    !field.row.fields.some((candidate) => candidate.part === 'id' && varies(candidate));
  const hasClock = (field: Field): boolean =>
    isRenewal(field, now) || valuesIn([field]).some((value) => isClockReading(value, now));
  const placesShowingEveryRenewal = new Map(
    writtenPlaces.filter(
      ([, placeFields]) =>
        valuesIn(placeFields).some(isPrecise) || hadNoRecentTime(placeFields, now),
    ),
  );
  return {
    ruleOf: (field) => (isSteady(field) ? EXACT : (rules.get(field.place) ?? EXACT)),
    showsEveryRenewal: ({ place }) => placesShowingEveryRenewal.has(place),
    varying: writtenPlaces.flatMap(([, placeFields]) =>
      varies(placeFields[0]) || placeFields.some(hasClock) ? placeFields[0] : [],
    ),
  };
};
