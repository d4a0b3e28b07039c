/**
 * Finds out where the values of a place come from, which decides what their equality can mean. Two
 * equal tokens are never chance. But the ids of two tables are often equal by chance, and so are
 * two flags.
 */

import { type Field, type Groups, type Repeat, splitColumn, valuesIn } from './fields.ts';
import { ID } from './row-changes.ts';
import { hasTime, type Period } from './times.ts';

/** Some numbers of a sequence lie this close together, even if instances take them in blocks. */
const NEIGHBOUR_DISTANCE = 100;
/**
 * A place counts as generated if it has this many distinct values per repeat. It is below 1 because
 * the sequences of different runs give the same ids, so a few repeats may share a generated value.
 */
const SHARE_OF_NEW_VALUES = 0.75;

export type Origin = 'counter' | 'token';

export const isCountedId = ({ row, column }: Field): boolean => row.change.idColumn === column;

/** Whether other rows may refer to this field's row by its value. */
export const isRowId = (field: Field): boolean =>
  isCountedId(field) || (field.part === 'before' && field.column in field.row.change.id);

/**
 * The table that the schema names for a foreign key. A changed row's id refers to its own table.
 */
export const targetTableOf = ({ part, row, column }: Field): string | undefined =>
  part === 'id' ? row.table : row.change.references?.[column];

export const mayBeReference = (field: Field): boolean => {
  const { root, path } = splitColumn(field.column);
  const name = (path || root).replace(/s?\.\*$/, '');
  return !isCountedId(field) && (targetTableOf(field) !== undefined || ID.test(name));
};

/** Whether the values differ only in their digits, and are small numbers or lie close together. */
const looksCounted = (values: readonly string[]): boolean => {
  const distinct = [...new Set(values)];
  const forms = new Set(distinct.map((value) => value.replaceAll(/\d+/g, '')));
  const numbers = distinct
    .map((value) => Number(value.replaceAll(/\D/g, '')))
    .sort((one, other) => one - other);
  return (
    forms.size === 1 &&
    (distinct.every((value) => /^\d{1,4}$/.test(value)) ||
      numbers.some((number, at) => number - (numbers[at - 1] ?? Number.NaN) <= NEIGHBOUR_DISTANCE))
  );
};

/**
 * The origin of a place that varies. Undefined for times, and for values that keep coming back,
 * such as a flag or the name of a worker.
 * @param preparedIn gives the values that the preparation of a repeat has generated
 */
export const originOf = (
  fields: readonly [Field, ...Field[]],
  groups: Groups,
  preparedIn: (repeat: Repeat) => ReadonlySet<string>,
  now: Period,
): Origin | undefined => {
  const [field] = fields;
  const values = valuesIn(fields);
  if (values.some((value) => hasTime(value, now))) return undefined;
  const valuesOf = (repeat: Repeat): string[] => valuesIn(repeat.fields.get(field.place));
  const groupsWithValues = groups.filter((group) =>
    group.some((repeat) => valuesOf(repeat).length > 0),
  );
  const mostRepeats = Math.max(2, ...groupsWithValues.map(({ length }) => length));
  const isGeneratedIn = (group: readonly Repeat[]): boolean =>
    new Set(group.flatMap(valuesOf)).size >= SHARE_OF_NEW_VALUES * mostRepeats ||
    group.every((repeat) => valuesOf(repeat).some((value) => preparedIn(repeat).has(value)));
  if (targetTableOf(field) === undefined && !groupsWithValues.some(isGeneratedIn)) return undefined;
  return looksCounted(values) ? 'counter' : 'token';
};

/**
 * On fresh servers, a sequence gives the same ids in each repeat, although two requests at once may
 * draw them in any order. This tells whether a place may refer to such ids.
 * @param newIdsIn gives the counted ids of a repeat's new rows, by their value
 */
export const mayFollowNewIds = (
  [field]: readonly [Field, ...Field[]],
  groups: Groups,
  newIdsIn: (repeat: Repeat) => ReadonlyMap<string, readonly Field[]>,
): boolean => {
  if (field.part !== 'values' || !mayBeReference(field)) return false;
  const table = targetTableOf(field);
  const matches = groups
    .flat()
    .flatMap((repeat) =>
      (repeat.fields.get(field.place) ?? [])
        .filter(({ row }) => row.kind !== 'removed')
        .flatMap((one) =>
          valuesIn([one]).map((value) =>
            (newIdsIn(repeat).get(value) ?? []).some(
              ({ row }) => row !== one.row && row.table === (table ?? row.table),
            ),
          ),
        ),
    );
  // One match is enough for a declared foreign key. Otherwise every value must match a new id.
  return matches.includes(true) && (table !== undefined || matches.every(Boolean));
};
