/**
 * Lists the tables of a MySQL database, computes their checksums, and turns their rows into INSERT
 * statements. Both the restore between trials and the dump of a setup are made of those statements.
 */

import { checkSize, ID_TABLE } from '../../store.ts';
import type { Session } from './session.ts';
import { quotedName, readTable } from './table-rows.ts';

/**
 * Settings under which rows are read and written back exactly: in any order of tables, with an id
 * of 0 left as it is, and with no time made ambiguous by the end of summer time.
 */
export const EXACT_ROWS =
  "set foreign_key_checks = 0, sql_mode = 'NO_AUTO_VALUE_ON_ZERO', time_zone = '+00:00'";

/** MariaDB's sequences come first, because a column's default may use one. */
const TABLES = `select table_name, table_type from information_schema.tables
  where table_schema = database() and table_type <> 'VIEW' order by table_type <> 'SEQUENCE'`;
const ID_TABLES = `select table_name from information_schema.columns
  where table_schema = database() and lower(table_name) regexp '${ID_TABLE.name}' and column_name = '${ID_TABLE.column}'`;
const ROW_ESTIMATE =
  'select sum(table_rows) from information_schema.tables where table_schema = database()';

/** In characters. The server closes the connection on a statement of over 16 MB, or 4 MB if old. */
const LONGEST_INSERT = 500_000;

export interface Table {
  readonly name: string;
  /** `BASE TABLE`, or one of MariaDB's `SEQUENCE` and `SYSTEM VERSIONED`. */
  readonly type: string;
}

export const tablesOf = async ({ query }: Session): Promise<Table[]> =>
  (await query(TABLES)).map(([name, type]) => ({ name: String(name), type: String(type) }));

/** @throws UnrestorableData if the server estimates that there are too many rows to save */
export const checkRowCount = async ({ query }: Session): Promise<void> =>
  checkSize(Number((await query(ROW_ESTIMATE))[0]?.[0]), 'rows');

export const withoutIdGenerators = async (
  { query }: Session,
  tables: readonly Table[],
): Promise<Table[]> => {
  const idTables = (await query(ID_TABLES)).flat();
  return tables.filter(({ name, type }) => type !== 'SEQUENCE' && !idTables.includes(name));
};

/** A checksum of each table's rows, by its name. */
export const checksumsOf = async (
  { query }: Session,
  tables: readonly Table[],
): Promise<Map<string, string>> => {
  if (tables.length === 0) return new Map();
  const sums = await query(`checksum table ${tables.map(({ name }) => quotedName(name)).join()}`);
  return new Map(tables.map(({ name }, index) => [name, String(sums[index]?.[1])]));
};

/** Joins the rows into lists that each fit into one statement. */
const inPieces = (rows: readonly string[]): string[] => {
  const pieces: string[] = [];
  let piece = '';
  for (const row of rows) {
    if (piece && piece.length + row.length > LONGEST_INSERT) {
      pieces.push(piece);
      piece = '';
    }
    piece += piece ? `,${row}` : row;
  }
  return piece ? [...pieces, piece] : pieces;
};

/** The statements that fill each table with its present rows, by its name. */
export const insertsOf = async (
  session: Session,
  tables: readonly Table[],
): Promise<Map<string, string[]>> => {
  const inserts = new Map<string, string[]>();
  for (const { name } of tables) {
    const { columns, rows } = await readTable(session, name);
    const head = `insert into ${quotedName(name)} (${columns.map(quotedName).join()})`;
    const pieces = inPieces(rows.map(({ literal }) => literal));
    inserts.set(
      name,
      pieces.map((piece) => `${head} values ${piece}`),
    );
  }
  return inserts;
};

const INDIRECT_NAMES = `select table_name from information_schema.views where table_schema = database()
  union all select event_object_table from information_schema.triggers where trigger_schema = database()
  union all select referenced_table_name from information_schema.referential_constraints
    where constraint_schema = database()
    and (update_rule not in ('RESTRICT', 'NO ACTION') or delete_rule not in ('RESTRICT', 'NO ACTION'))`;

export const indirectNames = async ({ query }: Session): Promise<string[]> =>
  (await query(INDIRECT_NAMES)).map(([name]) => String(name).toLowerCase());
