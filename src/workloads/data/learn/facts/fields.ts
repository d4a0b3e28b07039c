/** Splits row changes into fields, whose places have the same names in all repeats. */

import { grouped } from '../../../../model/grouped.ts';
import { memoized } from '../../../../model/memoized.ts';
import type { TableRow } from '../../../../model/table-changes.ts';
import { leavesOf } from './leaves.ts';
import type { RowChange } from './row-changes.ts';
import { hasOnlyLostPrecision } from './times.ts';
import type { Vocabulary } from './vocabulary.ts';

/** It stands between a column and a path in its JSON, as in `cart->lines.*.sku`. */
const INTO = '->';

/** What one playing of some requests has done. */
export interface Effects {
  readonly changes: readonly RowChange[];
  /** What the preparations had changed before. */
  readonly prepared?: readonly RowChange[];
  /** When it was observed, in milliseconds since 1970. Only a sample has it. */
  readonly endedAt?: number | undefined;
}

export interface Leaf {
  /**
   * What the stars in its field's path stand for, such as `0` for the first leaf of `lines.*.sku`.
   */
  readonly index: string;
  readonly value: string | null;
}

/**
 * Each part has its own places: the id of a new row varies, while in a changed row the same column
 * says which row that is.
 */
type Part = 'id' | 'values' | 'before';

export interface Field {
  readonly place: string;
  readonly part: Part;
  readonly column: string;
  readonly leaves: readonly Leaf[];
  /** What the field had before it was changed. */
  readonly old?: readonly Leaf[];
  readonly row: Row;
}

export interface Row {
  /** For a key, the name of its family. */
  readonly table: string;
  readonly kind: RowChange['kind'] | 'prepared';
  readonly change: RowChange;
  readonly fields: Field[];
}

/** The column of the table, and the path within it, which may be empty. */
export const splitColumn = (column: string): { readonly root: string; readonly path: string } => {
  const [root = '', ...path] = column.split(INTO);
  return { root, path: path.join(INTO) };
};

/** The rows of a pair's samples are all read again whenever a sample is added. */
const leavesIn = memoized((row: TableRow) =>
  Object.entries(row).flatMap(([name, whole]) =>
    leavesOf(whole).map(({ path, value }) => ({ name, path, value })),
  ),
);

const pathPartsIn = memoized((row: TableRow) => leavesIn(row).flatMap(({ path }) => path));

/** The parts of the paths of all leaves. */
export const namePartsIn = ({ changes, prepared = [] }: Effects): string[] =>
  [...changes, ...prepared].flatMap(({ values, before = {} }) => [
    ...pathPartsIn(values),
    ...pathPartsIn(before),
  ]);

/** What the stars stand for. For example, `task-7f` with the pattern `task-*` gives `7f`. */
const generatedIn = (parts: readonly string[], patterns: readonly string[]): string =>
  parts
    .flatMap((part, at) => (part === patterns[at] ? [] : part.slice(patterns[at]?.indexOf('*'))))
    .join(':');

const leavesByColumn = (values: TableRow, { patternOf }: Vocabulary): Map<string, Leaf[]> => {
  const leaves = leavesIn(values).map(({ name, path, value }) => {
    if (path.length === 0) return { column: name, index: '', value };
    const patterns = path.map(patternOf);
    return { column: name + INTO + patterns.join('.'), index: generatedIn(path, patterns), value };
  });
  return grouped(leaves, ({ column }) => column);
};

const isUnchanged = (leaves: readonly Leaf[], old: readonly Leaf[]): boolean => {
  if (leaves.length !== old.length) return false;
  const oldValues = grouped(old, ({ index }) => index);
  return leaves.every(({ index, value }) => {
    const oldValue = oldValues.get(index)?.shift()?.value;
    return value === oldValue || hasOnlyLostPrecision(value, oldValue);
  });
};

const rowOf = (change: RowChange, kind: Row['kind'], vocabulary: Vocabulary): Row => {
  const { table, id, values, before = {} } = change;
  const row: Row = { table, kind, change, fields: [] };
  const add = (part: Part, column: string, leaves: Leaf[], old?: Leaf[]): void => {
    const place = `${part} ${table} ${column}`;
    row.fields.push({ place, part, column, leaves, row, ...(old && { old }) });
  };
  const oldLeaves = leavesByColumn(
    kind === 'prepared' ? { ...before, ...values } : before,
    vocabulary,
  );
  for (const [column, leaves] of oldLeaves) add('before', column, leaves);
  if (kind === 'prepared') return row;
  for (const [column, leaves] of leavesByColumn(id, vocabulary)) add('id', column, leaves);
  const newLeaves = leavesByColumn(values, vocabulary);
  // A document that was written anew may have lost some leaves, which is a change too.
  const rewritten = [...oldLeaves.keys()].filter((column) => splitColumn(column).root in values);
  for (const column of new Set([...newLeaves.keys(), ...rewritten])) {
    const leaves = newLeaves.get(column) ?? [];
    const old = kind === 'changed' ? (oldLeaves.get(column) ?? []) : undefined;
    if (!old || !isUnchanged(leaves, old)) add('values', column, leaves, old);
  }
  return row;
};

const rowsOf = ({ changes, prepared = [] }: Effects, vocabulary: Vocabulary): Row[] => [
  ...changes.map((change) => rowOf(change, change.kind, vocabulary)),
  ...prepared.map((change) => rowOf(change, 'prepared', vocabulary)),
];

export const valuesIn = (fields: readonly Field[] = []): string[] => {
  const values: string[] = [];
  for (const { leaves } of fields) {
    for (const { value } of leaves) if (value !== null) values.push(value);
  }
  return values;
};

/** The rows of one playing, and their fields by place. */
export interface Repeat extends Pick<Effects, 'endedAt'> {
  readonly rows: readonly Row[];
  readonly fields: ReadonlyMap<string, readonly [Field, ...Field[]]>;
}

export const repeatOf = (effects: Effects, vocabulary: Vocabulary): Repeat => {
  const rows = rowsOf(effects, vocabulary);
  const fields = rows.flatMap((row) => row.fields);
  return { rows, fields: grouped(fields, ({ place }) => place), endedAt: effects.endedAt };
};

export type Groups = readonly (readonly Repeat[])[];

/** Each place, with its fields in all repeats. */
export const placesIn = (groups: Groups): Map<string, [Field, ...Field[]]> =>
  grouped(
    groups.flat().flatMap(({ rows }) => rows.flatMap(({ fields }) => fields)),
    ({ place }) => place,
  );
