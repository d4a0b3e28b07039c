/**
 * Turns the rows that were added to and removed from tables into *row changes*: a new row, a
 * removed row, or the columns that have changed in a row. Two experiments have left the same data
 * if they have the same row changes, in any order.
 */

import { memoized } from '../../../../model/memoized.ts';
import { type TableChanges, type TableRow, textOfRow } from '../../../../model/table-changes.ts';
import { without } from '../../../../model/without.ts';

export interface RowChange {
  readonly table: string;
  readonly kind: 'new' | 'changed' | 'removed';
  /** The primary key of a changed row. It is empty for the other kinds. */
  readonly id: TableRow;
  /** The whole row, or the new values of the columns that have changed. */
  readonly values: TableRow;
  /** A changed row as it was. */
  readonly before?: TableRow;
  /** For a new row: the column that is its primary key and looks like a counter, such as `id`. */
  readonly idColumn?: string;
  readonly references?: TableChanges['references'];
  readonly isDocument?: true;
}

/** The name of a column that identifies a row, or refers to one. */
export const ID = /id$/i;

export const columnsOf = (row: TableRow, isKept: (column: string) => boolean): TableRow =>
  Object.fromEntries(Object.entries(row).filter(([column]) => isKept(column)));

/** The texts are cached, because the rows of a sample are compared with every trial. */
export const textOfChange = memoized(
  ({ table, kind, id, values }: RowChange): string =>
    `${table} ${kind} ${textOfRow(id)} ${textOfRow(values)}`,
);

const changesOfTable = (changes: TableChanges): RowChange[] => {
  const { table, key, added, removed, references, hasDocuments } = changes;
  const idOf = (row: TableRow): TableRow => columnsOf(row, (column) => key.includes(column));
  const oldRows = new Map(key.length > 0 ? removed.map((row) => [textOfRow(idOf(row)), row]) : []);
  const updated = new Set<TableRow>();
  const written = added.map((row): RowChange => {
    const before = oldRows.get(textOfRow(idOf(row)));
    if (!before) {
      const [idColumn = '', ...more] = key;
      const isCounted = more.length === 0 && ID.test(idColumn) && /^\d+$/.test(row[idColumn] ?? '');
      return { table, kind: 'new', id: {}, values: row, ...(isCounted && { idColumn }) };
    }
    updated.add(before);
    // A row that comes from JSON may have lost a column, which counts as a change to null.
    const after = {
      ...Object.fromEntries(Object.keys(before).map((name) => [name, null])),
      ...row,
    };
    const values = columnsOf(after, (column) => after[column] !== (before[column] ?? null));
    return { table, kind: 'changed', id: idOf(row), values, before };
  });
  const gone = removed
    .filter((row) => !updated.has(row))
    .map((values): RowChange => ({ table, kind: 'removed', id: {}, values }));
  const ofTable = {
    ...(references && { references }),
    ...(hasDocuments && { isDocument: hasDocuments }),
  };
  return [...written, ...gone].map((change) => ({ ...change, ...ofTable }));
};

/** A pair's samples are all read again whenever one is added. */
const cachedChangesOf = memoized(changesOfTable);

/**
 * Drops the changed rows that have no changed column left, as after `--ignore` has removed them
 * all.
 */
export const withoutEmpty = (changes: readonly RowChange[]): RowChange[] =>
  changes.filter(({ kind, values }) => kind !== 'changed' || Object.keys(values).length > 0);

/** @param ignored the values of `--ignore`, such as `column:orders.views` or `table:audit_log` */
export const rowChangesOf = (
  tables: readonly TableChanges[],
  ignored: readonly string[] = [],
): RowChange[] => {
  if (ignored.length === 0) return withoutEmpty(tables.flatMap(cachedChangesOf));
  const isIgnored = (name: string): boolean => ignored.includes(name.toLowerCase());
  return withoutEmpty(
    tables
      .filter(({ table }) => !isIgnored(`table:${table}`))
      .flatMap(cachedChangesOf)
      .map((change) => ({
        ...change,
        values: columnsOf(change.values, (name) => !isIgnored(`column:${change.table}.${name}`)),
      })),
  );
};

/** The row changes that only one of two experiments has made. */
export const differingChanges = (
  one: readonly RowChange[],
  other: readonly RowChange[],
): RowChange[] => [...without(one, other, textOfChange), ...without(other, one, textOfChange)];

export const tablesOf = (changes: readonly { readonly table: string }[]): string[] => [
  ...new Set(changes.map(({ table }) => table)),
];
