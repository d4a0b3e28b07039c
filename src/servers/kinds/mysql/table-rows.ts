/**
 * Reads the rows of MySQL tables into memory. MySQL shows no versions of rows, so a table is read
 * whole whenever its checksum is new.
 */

import type { RowDataPacket } from 'mysql2/promise';
import type { TableChanges, TableRow } from '../../../model/table-changes.ts';
import { canonicalJson } from '../../canonical-json.ts';
import { differenceOf, netChanges, type RowDifference } from '../../row-changes.ts';
import { STATEMENT_LIMIT } from '../../store.ts';
import type { Session } from './session.ts';

const GEOMETRY = /^(?:geom|(?:multi)?(?:point|linestring|polygon))/;

export interface Row {
  readonly values: readonly unknown[];
  /** The values as SQL, in parentheses. */
  readonly literal: string;
}

export interface TableRows {
  /** Generated columns are left out. */
  readonly columns: readonly string[];
  readonly jsonColumns: readonly string[];
  /** The columns of the primary key. */
  readonly key: readonly string[];
  readonly rows: readonly Row[];
}

/** The rows of each table, by its name. */
export type DatabaseRows = ReadonlyMap<string, TableRows & { readonly checksum: string }>;

export const quotedName = (name: string): string => `\`${name.replaceAll('`', '``')}\``;

/**
 * Selects a column in a form that can be inserted again without loss. The server prints a FLOAT
 * with only six digits, and the client would turn a geometry into an object.
 */
const exactValue = (column: string, type: string): string => {
  if (type === 'float' || type === 'double') return `concat(${column} + 0e0)`;
  return GEOMETRY.test(type) ? `cast(${column} as binary)` : column;
};

export const readTable = async (
  { query, connection }: Session,
  name: string,
): Promise<TableRows> => {
  const isThisTable = `table_schema = database() and table_name = ${connection.escape(name)}`;
  const described = await query(`select column_name, data_type from information_schema.columns
    where ${isThisTable} and coalesce(generation_expression, '') = '' order by ordinal_position`);
  const indexed = await query(`select column_name from information_schema.statistics
    where ${isThisTable} and index_name = 'PRIMARY' order by seq_in_index`);
  const columns = described.map(([column]) => String(column));
  const selected = described.map(([column, type]) =>
    exactValue(quotedName(String(column)), String(type)),
  );
  const [rows, fields] = await connection.query<RowDataPacket[][]>({
    sql: `select ${selected.join()} from ${quotedName(name)}`,
    timeout: STATEMENT_LIMIT,
  });
  return {
    columns,
    jsonColumns: columns.filter((_, index) => fields[index]?.extendedFormat === 'json'),
    key: indexed.map(([column]) => String(column)),
    rows: rows.map((values) => ({ values, literal: `(${connection.escape(values)})` })),
  };
};

/** Reads the tables that have these checksums, unless one of the `known` states has their rows. */
export const readTables = async (
  session: Session,
  checksums: ReadonlyMap<string, string>,
  known: readonly DatabaseRows[],
): Promise<DatabaseRows> => {
  const tables = new Map<string, TableRows & { checksum: string }>();
  for (const [name, checksum] of checksums) {
    const same = known.map((state) => state.get(name)).find((rows) => rows?.checksum === checksum);
    tables.set(name, same ?? { ...(await readTable(session, name)), checksum });
  }
  return tables;
};

export const changedRows = (
  before: TableRows | undefined,
  after: TableRows | undefined,
): RowDifference<Row> =>
  before === after
    ? { added: [], removed: [] }
    : differenceOf(before?.rows ?? [], after?.rows ?? [], ({ literal }) => literal);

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

export const changesBetween = (before: DatabaseRows, after: DatabaseRows): TableChanges[] =>
  netChanges(
    [...new Map([...before, ...after])].map(([name, { key }]) => {
      const { added, removed } = changedRows(before.get(name), after.get(name));
      return {
        table: name.toLowerCase(),
        key,
        added: namedValues(added, after.get(name)),
        removed: namedValues(removed, before.get(name)),
      };
    }),
  );
