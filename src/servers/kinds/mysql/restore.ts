/**
 * Writes saved rows back into a MySQL database, in one transaction. It uses neither LOCK TABLES nor
 * DDL, which would wait for every client that has read a table with autocommit off.
 */

import type { ResultSetHeader } from 'mysql2/promise';
import { type Attempt, betweenTransactions } from '../../between-transactions.ts';
import { STATEMENT_LIMIT, UnrestorableData } from '../../store.ts';
import type { Session } from './session.ts';
import { changedRows, type DatabaseRows, quotedName, type TableRows } from './table-rows.ts';
import {
  checksumsOf,
  EMPTY_CHECKSUM,
  inPieces,
  insertsOf,
  type Table,
  tablesOf,
  withoutIdGenerators,
} from './tables.ts';
import { inShortTransaction, isConflict } from './transaction.ts';

const TRIGGERS =
  'select trigger_name from information_schema.triggers where trigger_schema = database()';

/**
 * The tables that hold the application's data.
 * @throws UnrestorableData if rewriting them would have side effects, or if there are none, which
 * suggests that the data is elsewhere
 */
export const restorableTablesOf = async (session: Session): Promise<Table[]> => {
  const allTables = await tablesOf(session);
  if (allTables.length === 0) throw new UnrestorableData('a database without tables');
  const [trigger] = (await session.query(TRIGGERS)).flat();
  if (trigger !== undefined) throw new UnrestorableData(`the trigger ${trigger}`);
  const tables = await withoutIdGenerators(session, allTables);
  const special = tables.find(({ type }) => type !== 'BASE TABLE');
  if (special) {
    throw new UnrestorableData(`the ${special.type.toLowerCase()} table ${special.name}`);
  }
  return tables;
};

/**
 * Locks all rows of a table, and the gaps between them. Older versions lack NOWAIT, so it stands in
 * an SQL comment that only MySQL 8 and later execute. With `count(*)`, MySQL would lock nothing.
 */
const lockWithoutWaiting = (table: string): string =>
  `select sum(1) from ${quotedName(table)} use index () for update /*!80001 nowait */`;

/**
 * Deletes the rows that were added since the save, and inserts those that were removed. An updated
 * row counts as both.
 * @returns false if the keys do not identify the rows, so that the table must be rewritten
 */
const writeDifference = async (
  { query, connection }: Session,
  name: string,
  saved: TableRows,
  current: TableRows,
): Promise<boolean> => {
  const { columns, key } = current;
  const positions = key.map((column) => columns.indexOf(column));
  if (key.length === 0 || positions.includes(-1)) return false;
  const { added, removed } = changedRows(saved, current);
  const keys = added.map(
    ({ values }) => `(${connection.escape(positions.map((at) => values[at]))})`,
  );
  let deleted = 0;
  for (const piece of inPieces(keys)) {
    const [{ affectedRows }] = await connection.query<ResultSetHeader>({
      sql: `delete from ${quotedName(name)} where (${key.map(quotedName).join()}) in (${piece})`,
      timeout: STATEMENT_LIMIT,
    });
    deleted += affectedRows;
  }
  // The server may compare long numbers as floats, and then takes several keys for equal.
  if (deleted !== added.length) return false;
  for (const sql of insertsOf(name, { columns: saved.columns, rows: removed })) await query(sql);
  return true;
};

const rewrite = async (
  { query }: Session,
  name: string,
  saved: TableRows | undefined,
): Promise<void> => {
  await query(`delete from ${quotedName(name)}`);
  for (const sql of saved ? insertsOf(name, saved) : []) await query(sql);
};

/**
 * Restores the changed tables whose name `shouldRestore` accepts. `readRows` reads the current rows
 * of some tables, in the transaction of `session`.
 */
export const restoreRows = async (
  session: Session,
  saved: DatabaseRows,
  shouldRestore: (name: string) => boolean,
  readRows: (tables: readonly Table[]) => Promise<DatabaseRows>,
): Promise<void> => {
  const tables = (await restorableTablesOf(session)).filter(({ name }) =>
    shouldRestore(name.toLowerCase()),
  );
  const attemptRestore = async ({ isOverdue }: Attempt): Promise<void> => {
    const checksums = await inShortTransaction(session, 0, () => checksumsOf(session, tables));
    const changed = tables.filter(
      ({ name }) => checksums.get(name) !== (saved.get(name)?.checksum ?? EMPTY_CHECKSUM),
    );
    if (changed.length === 0) return;
    const rowWaitSeconds = isOverdue ? 1 : 0;
    await inShortTransaction(session, rowWaitSeconds, async () => {
      // `betweenTransactions` repeats an attempt that meets the application's locks, and marks it
      // as overdue when that has gone on for too long. Such an attempt waits for each row instead
      // of locking the tables in advance. Unlocked rows may change after a read, so it reads none,
      // and rewrites the tables whole.
      const locked = isOverdue ? [] : changed;
      for (const { name } of locked) await session.query(lockWithoutWaiting(name));
      const current = await readRows(locked);
      for (const { name } of changed) {
        const savedRows = saved.get(name);
        const currentRows = current.get(name);
        const isRestored =
          savedRows &&
          currentRows &&
          (await writeDifference(session, name, savedRows, currentRows));
        if (!isRestored) await rewrite(session, name, savedRows);
      }
    });
  };
  await betweenTransactions(attemptRestore, isConflict);
};
