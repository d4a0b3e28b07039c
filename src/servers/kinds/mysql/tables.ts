/**
 * Lists the tables of a MySQL database, computes their checksums, and turns their rows into INSERT
 * statements. Both the restore between trials and the dump of a setup are made of those statements.
 */

import { sum } from '../../../model/sum.ts';
import type { BulkTables } from '../../bulk-tables.ts';
import { checkSize, ID_TABLE } from '../../store.ts';
import { type Session, SYSTEM_DATABASES } from './session.ts';
import { quotedName, type TableRows } from './table-rows.ts';

/**
 * Settings under which rows are read and written back exactly: in any order of tables, with an id
 * of 0 left as it is, and with no time made ambiguous by the end of summer time.
 */
export const EXACT_ROWS =
  "set foreign_key_checks = 0, sql_mode = 'NO_AUTO_VALUE_ON_ZERO', time_zone = '+00:00'";

/** MariaDB's sequences come first, because a column's default may use one. */
const TABLES = `select table_name, table_type from information_schema.tables
  where table_schema = database() and table_type <> 'VIEW' order by table_type <> 'SEQUENCE'`;
const ID_TABLE_NAME = new RegExp(ID_TABLE.name, 'i');
const WITH_ID_COLUMN = `select table_name from information_schema.columns
  where table_schema = database() and column_name = '${ID_TABLE.column}'`;
const ROW_ESTIMATES =
  'select table_name, table_rows from information_schema.tables where table_schema = database()';

/**
 * In characters. The server closes the connection on a statement of over 16 MB, and an old server
 * does so at 4 MB.
 */
const LONGEST_INSERT = 500_000;

export const EMPTY_CHECKSUM = '0';

export interface Table {
  readonly name: string;
  /** `BASE TABLE`, or one of MariaDB's `SEQUENCE` and `SYSTEM VERSIONED`. */
  readonly type: string;
}

export const tablesOf = async ({ query }: Session): Promise<Table[]> =>
  (await query(TABLES)).map(([name, type]) => ({ name: String(name), type: String(type) }));

/** @throws UnrestorableData if the server estimates that there are too many rows to save */
export const checkRowCount = async ({ query }: Session, bulk?: BulkTables): Promise<void> => {
  const sizes = (await query(ROW_ESTIMATES)).map(
    ([name, rows]) => [String(name), Number(rows)] as const,
  );
  bulk?.choose(sizes);
  bulk?.checkUnwritten();
  checkSize(sum(sizes.map(([name, rows]) => (bulk?.has(name) ? 0 : rows))), 'rows');
};

/** Leaves out sequences and Hibernate's id tables, which a restore must never set back. */
export const withoutIdGenerators = async (
  { query, connection }: Session,
  tables: readonly Table[],
): Promise<Table[]> => {
  const candidates = tables.map(({ name }) => name).filter((name) => ID_TABLE_NAME.test(name));
  const idTables =
    candidates.length === 0
      ? []
      : (
          await query(`${WITH_ID_COLUMN} and table_name in (${connection.escape(candidates)})`)
        ).flat();
  return tables.filter(({ name, type }) => type !== 'SEQUENCE' && !idTables.includes(name));
};

export const watchedTablesOf = async (session: Session): Promise<Table[]> =>
  withoutIdGenerators(session, await tablesOf(session));

/**
 * A checksum of each table's rows, by its name.
 * @throws if a table cannot be read, which the server reports only in a row of its warnings
 */
export const checksumsOf = async (
  { query }: Session,
  tables: readonly Table[],
): Promise<Map<string, string>> => {
  if (tables.length === 0) return new Map();
  const sums = await query(`checksum table ${tables.map(({ name }) => quotedName(name)).join()}`);
  if (sums.some(([, checksum]) => checksum === null)) {
    const [, errno, message] = (await query('show warnings'))[0] ?? [];
    throw Object.assign(new Error(String(message)), { errno });
  }
  return new Map(tables.map(({ name }, index) => [name, String(sums[index]?.[1])]));
};

/** Joins the rows into lists that each fit into one statement. */
export const inPieces = (rows: readonly string[]): string[] => {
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

export const insertsOf = (
  table: string,
  { columns, rows }: Pick<TableRows, 'columns' | 'rows'>,
): string[] => {
  const head = `insert into ${quotedName(table)} (${columns.map(quotedName).join()})`;
  return inPieces(rows.map(({ literal }) => literal)).map((piece) => `${head} values ${piece}`);
};

/** Finds the views and tables on which a statement may touch other tables than it names. */
const INDIRECT_NAMES = `select table_name from information_schema.views
    where table_schema not in ${SYSTEM_DATABASES}
  union all select event_object_table from information_schema.triggers
    where trigger_schema not in ${SYSTEM_DATABASES}
  union all select referenced_table_name from information_schema.referential_constraints
    where constraint_schema not in ${SYSTEM_DATABASES}
    and (update_rule not in ('RESTRICT', 'NO ACTION') or delete_rule not in ('RESTRICT', 'NO ACTION'))`;

export const indirectNames = async ({ query }: Session): Promise<string[]> =>
  (await query(INDIRECT_NAMES)).map(([name]) => String(name).toLowerCase());
