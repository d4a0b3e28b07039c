/** Chooses for each place the most exact reading on which all repeats agree. */

import { firstOfEach, grouped } from '../../../../model/grouped.ts';
import { textOfRow } from '../../../../model/table-changes.ts';
import { without } from '../../../../model/without.ts';
import { type Clock, isFromClock } from './clock.ts';
import { type Field, type Groups, type Leaf, type Repeat, valuesIn } from './fields.ts';
import { mayBeReference } from './origins.ts';
import { type ClockFacts, isRenewal } from './renewals.ts';
import { amountIn, hasTime, hoursAhead } from './times.ts';

/**
 * The prefix of a text that describes a value. It keeps that text from being equal to a real value.
 */
export const DESCRIBED = '\0';
export const ANY_VALUE = `${DESCRIBED}some value`;
export const MOVED_BY = `${DESCRIBED}moved by `;
export const NOW = `${DESCRIBED}the present time`;

/**
 * From the most exact to the least:
 * - `unordered` leaves out the positions in a list, and the generated keys of an object;
 * - `step` says by how much a number or a time has moved, as for a prepared balance;
 * - `hours` says how far a time lies ahead, which tells one renewal of a month from two;
 * - `changed` says whether the field is null, and whether it has kept its value;
 * - `present` says only whether it is null.
 */
const READINGS = ['exact', 'unordered', 'step', 'hours', 'changed', 'present', 'none'] as const;
export type Reading = (typeof READINGS)[number];

const textOfValue = (
  value: string | null,
  field: Field,
  reading: Reading,
  now: Clock,
): string | null => {
  if (value === null) return null;
  if (reading === 'changed' || reading === 'present') return ANY_VALUE;
  if (isFromClock(value, field, now)) return NOW;
  if (reading !== 'hours') return value;
  const hours = hoursAhead(value, now);
  return hours === undefined ? ANY_VALUE : `${DESCRIBED}in ${hours} hours`;
};

const textOfLeaves = (
  leaves: readonly Leaf[],
  field: Field,
  reading: Reading,
  now: Clock,
): string | null => {
  const texts = leaves.map(({ index, value }) => {
    const text = textOfValue(value, field, reading, now);
    return index && reading === 'exact' ? `${index}: ${text}` : text;
  });
  return texts.length > 1 ? texts.map(String).sort().join(', ') : (texts[0] ?? null);
};

const stepOf = ({ leaves, old }: Field): number =>
  leaves.length === 1
    ? Number((amountIn(leaves[0]?.value) - amountIn(old?.[0]?.value)).toFixed(4))
    : Number.NaN;

/**
 * The text by which the field is compared under this reading. Undefined if there is nothing to
 * compare: the reading is `none`, it sees no change, or the change is only a renewal.
 */
export const read = (
  field: Field,
  reading: Reading,
  now: ClockFacts,
): string | null | undefined => {
  if (reading === 'none' || isRenewal(field, now)) return undefined;
  if (reading === 'step')
    return Number.isNaN(stepOf(field)) ? read(field, 'changed', now) : MOVED_BY + stepOf(field);
  const text = textOfLeaves(field.leaves, field, reading, now);
  const isUnchanged =
    field.old && reading !== 'changed' && text === textOfLeaves(field.old, field, reading, now);
  return isUnchanged ? undefined : text;
};

/** How many of these texts differ from the most frequent one. */
export const oddOnesAmong = (texts: readonly string[]): number =>
  texts.length - Math.max(0, ...[...grouped(texts, String).values()].map(({ length }) => length));

const rowCountIn = ({ rows }: Repeat, { row }: Field): number =>
  rows.filter(({ table, kind }) => table === row.table && kind === row.kind).length;

/**
 * Repeats disagree if each has a value that the other lacks. A mere extra row, or a single extra
 * change, may be the work of a rare background job, which must not blind the check to a column.
 */
const agree = (
  group: readonly Repeat[],
  field: Field,
  reading: Reading,
  now: ClockFacts,
): boolean => {
  if (group.length === 1) return true;
  const lists = group.map(({ fields }) =>
    (fields.get(field.place) ?? []).flatMap((one) => {
      const text = read(one, reading, now);
      return text === undefined ? [] : `${one.row.kind} ${JSON.stringify(text)}`;
    }),
  );
  const deviatingCount = oddOnesAmong(lists.map((texts) => texts.sort().join()));
  if (deviatingCount === 0) return true;
  const hasExtraValue = (one: string[], other: string[]) => without(one, other, String).length > 0;
  if (
    lists.some((one) =>
      lists.some((other) => hasExtraValue(one, other) && hasExtraValue(other, one)),
    )
  ) {
    return false;
  }
  // Some repeats only have more values than others. For the new values of changed rows, that is
  // tolerated in a single repeat. For other kinds of row, it is tolerated if the repeats also
  // differ in their numbers of rows.
  if (field.row.kind === 'changed') return field.part !== 'values' || deviatingCount < 2;
  return new Set(group.map((repeat) => rowCountIn(repeat, field))).size > 1;
};

/** @param fields the fields of one place, in all repeats */
export const readingOf = (fields: readonly Field[], groups: Groups, now: ClockFacts): Reading => {
  const examples = firstOfEach(fields, ({ row }) => row.kind);
  const hasTimes = (): boolean => valuesIn(fields).some((value) => hasTime(value, now));
  const suits = (reading: Reading): boolean => {
    // A step is not used for ids, which move by the same amount only until a rollback leaves a gap.
    if (reading === 'step')
      return fields.every((one) => !mayBeReference(one) && !Number.isNaN(stepOf(one)));
    if (reading === 'hours') return fields[0]?.part === 'values' && hasTimes();
    return reading !== 'changed' || !hasTimes();
  };
  const isAgreed = (reading: Reading): boolean =>
    groups.every((group) => examples.some((field) => agree(group, field, reading, now)));
  return READINGS.find((reading) => suits(reading) && isAgreed(reading)) ?? 'none';
};

const idOf = ({ row }: Field): string => textOfRow(row.change.id);

/**
 * A table of settings may keep a token in one row and a counter in the next. The result recognises
 * the changed rows in which a place has the same value in all repeats, although it varies in other
 * rows.
 */
export const steadyRowsAt = (place: string, groups: Groups, now: ClockFacts) => {
  const isSteady = new Map<string, boolean>();
  for (const group of groups.filter(({ length }) => length > 1)) {
    const changed = group.flatMap(({ fields }) => fields.get(place) ?? []).filter(({ old }) => old);
    for (const [id, alike] of grouped(changed, idOf)) {
      const texts = new Set(alike.map((field) => read(field, 'exact', now)));
      const agrees = alike.length === group.length && texts.size === 1;
      isSteady.set(id, agrees && isSteady.get(id) !== false);
    }
  }
  return (field: Field): boolean => isSteady.get(idOf(field)) === true;
};
