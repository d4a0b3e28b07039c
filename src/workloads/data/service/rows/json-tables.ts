/**
 * Reads the JSON that `--state` prints as tables, so that the serial check can compare it like the
 * rows of a database. A list of objects is a table, and its order does not matter. A nested object
 * becomes columns with dots in their names. All values outside such lists form one row.
 *
 * For example, `{"stock": 3, "orders": [{"id": 1, "user": {"name": "ann"}}]}` has the column
 * `state.stock`, and the table `orders` with the columns `id` and `user.name`.
 */

import { grouped } from '../../../../model/grouped.ts';
import { isRecord } from '../../../../model/is-record.ts';
import { type TableChanges, type TableRow, textOfRow } from '../../../../model/table-changes.ts';
import { without } from '../../../../model/without.ts';

/** The table of the values outside any list. */
const ROOT = 'state';
/** That table has one row, and this column serves as its key. */
const ONLY_ROW = '#';
/** The column by which a row of a nested list names the row that it belongs to. */
const PARENT = '(parent)';
const ID_COLUMNS = ['id', '_id', '_id.$oid', 'key'];
const KEYS = [ONLY_ROW, ...ID_COLUMNS];

export type JsonTables = ReadonlyMap<string, readonly TableRow[]>;

interface RowOfTable {
  readonly table: string;
  readonly row: TableRow;
}

const textOf = (value: unknown): string | null => {
  if (value === null) return null;
  return typeof value === 'string' ? value : JSON.stringify(value);
};

/** The values that are no objects, each with its path. An empty list is the same as none. */
const leavesOf = (value: unknown, path: readonly string[]): [string, unknown][] => {
  if (isRecord(value)) {
    return Object.entries(value).flatMap(([key, field]) => leavesOf(field, [...path, key]));
  }
  return Array.isArray(value) && value.length === 0 ? [] : [[path.join('.') || 'value', value]];
};

const isListOfObjects = (value: unknown): value is unknown[] =>
  Array.isArray(value) && value.some((item) => typeof item === 'object' && item !== null);

const rowsIn = (table: string, value: unknown, extraColumns: TableRow): RowOfTable[] => {
  const leaves = leavesOf(value, []);
  const columns = leaves.flatMap(([name, leaf]) =>
    isListOfObjects(leaf) ? [] : [[name, textOf(leaf)]],
  );
  const row: TableRow = { ...Object.fromEntries(columns), ...extraColumns };
  const parent = ID_COLUMNS.map((key) => row[key]).find(Boolean);
  const nested = leaves.flatMap(([name, leaf]) => {
    const nestedTable = table === ROOT ? name : `${table}.${name}`;
    const reference = parent ? { [PARENT]: parent } : {};
    return isListOfObjects(leaf)
      ? leaf.flatMap((item) => rowsIn(nestedTable, item, reference))
      : [];
  });
  return [{ table: table.toLowerCase(), row }, ...nested];
};

export const jsonTablesOf = (state: unknown): JsonTables => {
  const found = rowsIn(ROOT, isListOfObjects(state) ? { rows: state } : state, { [ONLY_ROW]: '1' });
  return new Map(
    [...grouped(found, ({ table }) => table)].map(([table, rows]) => [
      table,
      rows.map(({ row }) => row),
    ]),
  );
};

const isKeyOf = (rows: readonly TableRow[], column: string): boolean =>
  new Set(rows.flatMap((row) => row[column] ?? [])).size === rows.length;

export const jsonChanges = (before: JsonTables, after: JsonTables): TableChanges[] =>
  [...new Set([...before.keys(), ...after.keys()])].flatMap((table) => {
    const oldRows = before.get(table) ?? [];
    const newRows = after.get(table) ?? [];
    const added = without(newRows, oldRows, textOfRow);
    const removed = without(oldRows, newRows, textOfRow);
    const key = KEYS.filter((column) => isKeyOf(oldRows, column) && isKeyOf(newRows, column));
    return added.length + removed.length > 0 ? { table, key: key.slice(0, 1), added, removed } : [];
  });
