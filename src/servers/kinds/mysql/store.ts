/**
 * Saves and restores the rows of a MySQL database while the application stays connected. A test of
 * the application's data uses it to start each trial (one race or fault) from the same state. It
 * compares a checksum of each table, and rewrites only the tables that changed.
 */

import type { FieldPacket, RowDataPacket } from 'mysql2/promise';
import type { Endpoint } from '../../../model/topology.ts';
import { type Attempt, betweenTransactions } from '../../between-transactions.ts';
import { type SqlStore, STATEMENT_LIMIT, UnrestorableData } from '../../store.ts';
import { blockedStatements } from './blocked-statements.ts';
import { dropTables, dumpDatabase, loadDump } from './dump.ts';
import { type Session, withSession } from './session.ts';
import { changesBetween, type DatabaseRows, quotedName, readTables } from './table-rows.ts';
import {
  checkRowCount,
  checksumsOf,
  EXACT_ROWS,
  indirectNames,
  insertsOf,
  type Table,
  tablesOf,
  withoutIdGenerators,
} from './tables.ts';

const TRIGGERS =
  'select trigger_name from information_schema.triggers where trigger_schema = database()';
/** At this level a transaction reads one snapshot, and its DELETE keeps new rows out of a table. */
const REPEATABLE_READ = 'set session transaction isolation level repeatable read';
/** The numbers of a lock timeout, a refused NOWAIT, a deadlock, and MariaDB's changed record. */
const CONFLICTS = [1205, 3572, 1213, 1020];
/** The protocol's number for the column type BIT. */
const BIT = 16;

/** Both maps are by the name of the table. */
interface Snapshot {
  readonly checksums: ReadonlyMap<string, string>;
  readonly inserts: ReadonlyMap<string, readonly string[]>;
}

/**
 * The tables that hold the application's data.
 * @throws UnrestorableData if rewriting them would have side effects, or the data is elsewhere
 */
const dataTablesOf = async (session: Session): Promise<Table[]> => {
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

/** Begins a transaction in which all reads see the same data, and lists the tables. */
const beginSnapshot = async (session: Session): Promise<Table[]> => {
  const tables = await dataTablesOf(session);
  await checkRowCount(session);
  await session.query(EXACT_ROWS);
  await session.query(REPEATABLE_READ);
  await session.query('start transaction with consistent snapshot');
  return tables;
};

const readRows = async (
  session: Session,
  known: readonly DatabaseRows[],
): Promise<DatabaseRows> => {
  const tables = await withoutIdGenerators(session, await tablesOf(session));
  await checkRowCount(session);
  await session.query(EXACT_ROWS);
  await session.query(REPEATABLE_READ);
  await session.query('start transaction with consistent snapshot');
  return readTables(session, await checksumsOf(session, tables), known);
};

const takeSnapshot = async (session: Session): Promise<Snapshot> => {
  const tables = await beginSnapshot(session);
  return {
    checksums: await checksumsOf(session, tables),
    inserts: await insertsOf(session, tables),
  };
};

/**
 * Locks all rows of a table, and the gaps between them. Only MySQL 8 and later run what is in the
 * comment, which older versions would refuse. With `count(*)`, MySQL would lock nothing.
 */
const lockWithoutWaiting = (table: string): string =>
  `select sum(1) from ${quotedName(table)} use index () for update /*!80001 nowait */`;

/**
 * Restores the changed tables whose name `includes` accepts, in one transaction. It uses neither
 * LOCK TABLES nor DDL, which would wait for every client that has read a table with autocommit off.
 */
const restoreSnapshot = async (
  session: Session,
  saved: Snapshot,
  includes: (name: string) => boolean,
): Promise<void> => {
  const { query } = session;
  const tables = (await dataTablesOf(session)).filter(({ name }) => includes(name.toLowerCase()));
  await query(EXACT_ROWS);
  await query(REPEATABLE_READ);
  const restore = async ({ isOverdue }: Attempt): Promise<void> => {
    // With 0, MariaDB does not wait for a row at all. MySQL takes it for a second, and needs
    // NOWAIT.
    await query(`set lock_wait_timeout = 1, innodb_lock_wait_timeout = ${isOverdue ? 1 : 0}`);
    const changed = [...(await checksumsOf(session, tables))]
      .filter(([name, checksum]) => checksum !== saved.checksums.get(name))
      .map(([name]) => name);
    await query('start transaction');
    try {
      if (!isOverdue) {
        for (const name of changed) await query(lockWithoutWaiting(name));
      }
      for (const name of changed) await query(`delete from ${quotedName(name)}`);
      for (const sql of changed.flatMap((name) => saved.inserts.get(name) ?? [])) await query(sql);
      await query('commit');
    } catch (error) {
      await query('rollback').catch(() => {}); // the first error has the reason
      throw error;
    }
  };
  await betweenTransactions(restore, (error) =>
    CONFLICTS.includes((error as { errno?: number }).errno ?? 0),
  );
};

/**
 * MySQL has 1 and 0 for true and false. They become booleans in a column of length 1, such as a
 * comparison, a BOOL or a BIT(1), and in the first column, where an invariant has its answer.
 */
const withTruth = (
  value: unknown,
  { columnLength, columnType }: FieldPacket,
  index: number,
): unknown => {
  const isTruth = index === 0 || columnLength === 1;
  const isBit = columnType === BIT && columnLength === 1 && Buffer.isBuffer(value);
  const number = isBit ? value[0] : value;
  return isTruth && (number === 0 || number === 1) ? number === 1 : value;
};

export const mysqlStore = (endpoint: Endpoint, database: string): SqlStore => {
  const connected = <T>(work: (session: Session) => Promise<T>): Promise<T> =>
    withSession(endpoint, database, work);
  return {
    fingerprints: () =>
      connected(async (session) => checksumsOf(session, await beginSnapshot(session))),
    async save() {
      const saved = await connected(takeSnapshot);
      return (includes) => connected((session) => restoreSnapshot(session, saved, includes));
    },
    async watchRows() {
      const before = await connected((session) => readRows(session, []));
      return async () =>
        changesBetween(before, await connected((session) => readRows(session, [before])));
    },
    indirectNames: () => connected(indirectNames),
    blockedStatements: () => connected(blockedStatements),
    isEmpty: async () => (await connected(tablesOf)).length === 0,
    dump: () => connected(dumpDatabase),
    async load(statements) {
      try {
        await connected((session) => loadDump(session, statements));
      } catch (error) {
        // The failure may have closed the first connection.
        await connected(dropTables);
        throw error;
      }
    },
    read: (sql) =>
      connected(async ({ query, connection }) => {
        await query('start transaction read only');
        const [rows, fields] = await connection.query<RowDataPacket[]>({
          sql,
          timeout: STATEMENT_LIMIT,
        });
        return rows.map((row) =>
          fields.map((field, index) => [field.name, withTruth(row[index], field, index)] as const),
        );
      }),
  };
};
