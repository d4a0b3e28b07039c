/**
 * Reads the rows of MySQL tables into memory. MySQL shows no versions of rows, so a table is read
 * whole whenever its checksum is new.
 */

import type { RowDataPacket } from 'mysql2/promise';
import type { TableChanges, TableRow } from '../../../model/table-changes.ts';
import { canonicalJson } from '../../canonical-json.ts';
import { nameInDatabase } from '../../other-databases.ts';
import {
  differenceOf,
  netChanges,
  type RowDifference,
  referencesField,
} from '../../row-changes.ts';
import { STATEMENT_LIMIT } from '../../store.ts';
import type { Session } from './session.ts';
import { keysOf, type TableKeys } from './table-keys.ts';

const BINARY_OBJECT = /^(?:vector|geom|(?:multi)?(?:point|linestring|polygon))/;
/** How many rows `changedRows` looks ahead for an equal one. */
const LOOK_AHEAD = 8;

export interface Row {
  readonly values: readonly unknown[];
  /** The values as SQL, in parentheses. */
  readonly literal: string;
}

export interface TableRows extends TableKeys {
  /** Generated columns are left out. */
  readonly columns: readonly string[];
  readonly jsonColumns: readonly string[];
  readonly rows: readonly Row[];
}

export interface CheckedRows extends TableRows {
  readonly checksum: string;
}

/** The rows of each table, by its name. */
export type DatabaseRows = ReadonlyMap<string, CheckedRows>;

export const quotedName = (name: string): string => `\`${name.replaceAll('`', '``')}\``;

/**
 * Selects a column in a form that can be inserted again without loss. The server prints a FLOAT
 * with only six digits unless `+ 0e0` makes it a DOUBLE, and the client would turn a geometry or a
 * vector into an object.
 */
const exactValue = (column: string, type: string): string => {
  if (type === 'float' || type === 'double') return `concat(${column} + 0e0)`;
  return BINARY_OBJECT.test(type) ? `cast(${column} as binary)` : column;
};

export const readTable = async (session: Session, name: string): Promise<TableRows> => {
  const { query, connection } = session;
  const isThisTable = `table_schema = database() and table_name = ${connection.escape(name)}`;
  const columnTypes = await query(`select column_name, data_type from information_schema.columns
    where ${isThisTable} and coalesce(generation_expression, '') = '' order by ordinal_position`);
  const { key, references } = await keysOf(session, name);
  const columns = columnTypes.map(([column]) => String(column));
  const selected = columnTypes.map(([column, type]) =>
    exactValue(quotedName(String(column)), String(type)),
  );
  const [rows, fields] = await connection.query<RowDataPacket[][]>({
    sql: `select ${selected.join()} from ${quotedName(name)}`,
    timeout: STATEMENT_LIMIT,
  });
  return {
    columns,
    jsonColumns: columns.filter((_, index) => fields[index]?.extendedFormat === 'json'),
    // MariaDB adds this hidden column to the key of a system-versioned table.
    key: key.filter((column) => column !== 'row_end' || columns.includes(column)),
    references,
    rows: rows.map((values) => ({ values, literal: `(${connection.escape(values)})` })),
  };
};

/**
 * Reuses the row objects of `earlier`, so that many saved states share the memory of a row that has
 * not changed.
 */
const sharedWith = (earlier: TableRows | undefined, table: TableRows): TableRows => {
  const known = new Map(earlier?.rows.map((row) => [row.literal, row]));
  return { ...table, rows: table.rows.map((row) => known.get(row.literal) ?? row) };
};

/**
 * Reads the tables for a saved state. It avoids the `RowCache`, because a checksum does not show
 * that a column was renamed. Only the unchanged tables of an `earlier` saved state are reused.
 */
export const saveTables = async (
  session: Session,
  checksums: ReadonlyMap<string, string>,
  earlier: DatabaseRows | undefined,
): Promise<DatabaseRows> => {
  const tables = new Map<string, CheckedRows>();
  for (const [name, checksum] of checksums) {
    const known = earlier?.get(name);
    const isSame = known?.checksum === checksum;
    tables.set(
      name,
      isSame ? known : { ...sharedWith(known, await readTable(session, name)), checksum },
    );
  }
  return tables;
};

/** Remembers the latest rows of each table, and reads a table only if it has another checksum. */
export class RowCache {
  readonly #latest = new Map<string, CheckedRows>();

  /** `checksums` must come from the snapshot of the current transaction. */
  async read(session: Session, checksums: ReadonlyMap<string, string>): Promise<DatabaseRows> {
    const tables = new Map<string, CheckedRows>();
    for (const [name, checksum] of checksums) {
      const latest = this.#latest.get(name);
      const rows =
        latest?.checksum === checksum ? latest : { ...(await readTable(session, name)), checksum };
      this.#latest.set(name, rows);
      tables.set(name, rows);
    }
    return tables;
  }

  /**
   * Fills the cache, as after a restore. Outdated rows do no harm, since `read` compares the
   * checksums.
   */
  expect(tables: DatabaseRows): void {
    for (const [name, rows] of tables) this.#latest.set(name, rows);
  }
}

export const changedRows = (
  before: TableRows | undefined,
  after: TableRows | undefined,
): RowDifference<Row> => {
  if (before === after) return { added: [], removed: [] };
  const oldRows = before?.rows ?? [];
  const newRows = after?.rows ?? [];
  // The rows come in the order of their key, so most equal rows are found by walking both lists. An
  // equal row that lies too far ahead lands in both `removed` and `added`, and the slower
  // `differenceOf` cancels those pairs at the end.
  const removed: Row[] = [];
  const added: Row[] = [];
  let nextNewIndex = 0;
  for (const row of oldRows) {
    const ahead = newRows.slice(nextNewIndex, nextNewIndex + LOOK_AHEAD);
    const skipped = ahead.findIndex(({ literal }) => literal === row.literal);
    if (skipped === -1) {
      removed.push(row);
    } else {
      added.push(...ahead.slice(0, skipped));
      nextNewIndex += skipped + 1;
    }
  }
  return differenceOf(removed, added.concat(newRows.slice(nextNewIndex)), ({ literal }) => literal);
};

const textOf = (value: unknown, isJson: boolean): string | null => {
  if (value === null) return null;
  if (Buffer.isBuffer(value)) return `0x${value.toString('hex')}`;
  if (typeof value === 'object') return JSON.stringify(value);
  return isJson ? canonicalJson(String(value)) : String(value);
};

const namedValues = (rows: readonly Row[], table: TableRows | undefined): TableRow[] =>
  rows.map(({ values }) =>
    Object.fromEntries(
      table?.columns.map((column, index) => [
        column,
        textOf(values[index], table.jsonColumns.includes(column)),
      ]) ?? [],
    ),
  );

/** Compares the tables of `database`. Only the tables of the `main` one go by their plain names. */
export const changesBetween = (
  before: DatabaseRows,
  after: DatabaseRows,
  database: string,
  main: string,
): TableChanges[] => {
  const nameOf = (place: { database: string; table: string }): string =>
    place.database === main
      ? place.table.toLowerCase()
      : nameInDatabase(place.database, place.table);
  return netChanges(
    [...new Map([...before, ...after])].map(([name, { key, references }]) => {
      const { added, removed } = changedRows(before.get(name), after.get(name));
      return {
        table: nameOf({ database, table: name }),
        key,
        ...referencesField(references.map((target) => [target.column, nameOf(target)])),
        added: namedValues(added, after.get(name)),
        removed: namedValues(removed, before.get(name)),
      };
    }),
  );
};
