/** Learns from the repeats how each field is read, and where its values come from. */

import { grouped } from '../../../../model/grouped.ts';
import { type Clock, isFromClock } from './clock.ts';
import { type Field, type Groups, placesIn, type Repeat, valuesIn } from './fields.ts';
import { isCountedId, mayFollowNewIds, type Origin, originOf } from './origins.ts';
import { type Reading, readingOf, steadyRowsAt } from './readings.ts';
import { type ClockFacts, isRenewal } from './renewals.ts';
import { isPrecise, isRefreshed, type Period } from './times.ts';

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

interface Place {
  readonly name: string;
  /** Its fields in all repeats. */
  readonly fields: readonly [Field, ...Field[]];
  readonly reading: Reading;
}

type FieldTest = (field: Field) => boolean;

const EXACT: Rule = { reading: 'exact' };
const COUNTED: Rule = { reading: 'changed', origin: 'counter' };

const precomputedByRepeat = <T>(groups: Groups, derive: (fields: Field[]) => T) => {
  const results = new Map(
    groups.flat().map((repeat) => [repeat, derive(repeat.rows.flatMap(({ fields }) => fields))]),
  );
  return (repeat: Repeat): T => results.get(repeat) as T;
};

const hadNoRecentTime = (fields: readonly Field[], now: Clock): boolean =>
  fields.every((field) =>
    (field.old ?? []).every(
      ({ value }) => !isFromClock(value, field, now) && !isRefreshed(value, value, now),
    ),
  );

const isVarying = ({ reading }: Place): boolean => reading !== 'exact' && reading !== 'unordered';

const isWritten = ({ fields: [{ part }] }: Place): boolean => part !== 'before';

const isNewId = (field: Field): boolean => field.row.kind === 'new' && isCountedId(field);

const hasClock = ({ fields }: Place, now: ClockFacts): boolean =>
  fields.some((field) => isRenewal(field, now)) ||
  valuesIn(fields).some((value) => isFromClock(value, fields[0], now));

const showsEveryRenewal = ({ fields }: Place, now: Clock): boolean =>
  valuesIn(fields).some(isPrecise) || hadNoRecentTime(fields, now);

const belongsTo = (places: readonly Place[]): FieldTest => {
  const names = new Set(places.map(({ name }) => name));
  return ({ place }) => names.has(place);
};

const rulesOfVaryingPlaces = (
  varying: readonly Place[],
  groups: Groups,
  now: Period,
): [string, Rule][] => {
  const varies = belongsTo(varying);
  const preparedValuesIn = precomputedByRepeat(
    groups,
    (fields) =>
      new Set(valuesIn(fields.filter((field) => field.part === 'before' && varies(field)))),
  );
  return varying.map(({ name, fields, reading }) => [
    name,
    { reading, origin: originOf(fields, groups, preparedValuesIn, now) },
  ]);
};

/** The repeats may agree on the ids of a sequence, but two requests at once draw them in any order. */
const rulesOfConstantPlaces = (constant: readonly Place[], groups: Groups): [string, Rule][] => {
  const newIdsIn = precomputedByRepeat(groups, (fields) =>
    grouped(fields.filter(isNewId), (field) => valuesIn([field]).join()),
  );
  return constant.map(({ name, fields, reading }) => {
    const isCounted = fields.some(isNewId) || mayFollowNewIds(fields, groups, newIdsIn);
    return [name, isCounted ? COUNTED : { reading }];
  });
};

/**
 * A changed row that gets the same value in all repeats is compared exactly, even if its place
 * varies in other rows.
 */
const steadyFieldsIn = (varying: readonly Place[], groups: Groups, now: ClockFacts): FieldTest => {
  const varies = belongsTo(varying);
  const steadyRows = new Map(
    varying.filter(isWritten).map(({ name }) => [name, steadyRowsAt(name, groups, now)]),
  );
  return (field) =>
    field.old !== undefined &&
    steadyRows.get(field.place)?.(field) === true &&
    !field.row.fields.some((candidate) => candidate.part === 'id' && varies(candidate));
};

export const placeRulesOf = (groups: Groups, now: ClockFacts): PlaceRules => {
  const places = [...placesIn(groups)].map(
    ([name, fields]): Place => ({ name, fields, reading: readingOf(fields, groups, now) }),
  );
  const varying = places.filter(isVarying);
  const constant = places.filter((place) => !isVarying(place));
  const written = places.filter(isWritten);
  const rules = new Map([
    ...rulesOfVaryingPlaces(varying, groups, now),
    ...rulesOfConstantPlaces(constant, groups),
  ]);
  const isSteady = steadyFieldsIn(varying, groups, now);
  return {
    ruleOf: (field) => (isSteady(field) ? EXACT : (rules.get(field.place) ?? EXACT)),
    showsEveryRenewal: belongsTo(written.filter((place) => showsEveryRenewal(place, now))),
    varying: written
      .filter((place) => isVarying(place) || hasClock(place, now))
      .map(({ fields }) => fields[0]),
  };
};
