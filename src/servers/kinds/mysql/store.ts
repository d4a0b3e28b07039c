/**
 * Saves and restores the rows of a MySQL database while the application stays connected. It
 * compares a checksum of each table, and writes back only the rows that differ.
 */

import type { FieldPacket, RowDataPacket } from 'mysql2/promise';
import type { TableChanges } from '../../../model/table-changes.ts';
import type { Endpoint } from '../../../model/topology.ts';
import { BulkTables } from '../../bulk-tables.ts';
import { changesInOthers, type OtherTables } from '../../other-databases.ts';
import { type SqlStore, STATEMENT_LIMIT } from '../../store.ts';
import { blockedStatements } from './blocked-statements.ts';
import { dropTables, dumpDatabase, loadDump } from './dump.ts';
import { generatorStatements } from './generators.ts';
import {
  type DatabaseNames,
  listDatabases,
  OtherDatabases,
  type SavedDatabases,
  savedTablesOf,
} from './other-databases.ts';
import { restorableTablesOf, restoreRows } from './restore.ts';
import { keptSession, type Session, withSession } from './session.ts';
import {
  type CheckedRows,
  changesBetween,
  type DatabaseRows,
  RowCache,
  saveTables,
} from './table-rows.ts';
import {
  checkRowCount,
  checksumsOf,
  indirectNames,
  type Table,
  tablesOf,
  watchedTablesOf,
} from './tables.ts';
import { withSnapshot } from './transaction.ts';

/** The protocol's number for the column type BIT. */
const BIT = 16;

/**
 * MySQL has 1 and 0 for true and false. They become booleans in a column of length 1, such as a
 * comparison, a BOOL or a BIT(1), and in the first column, where an invariant has its answer.
 */
const asBooleanIfMeant = (
  value: unknown,
  { columnLength, columnType }: FieldPacket,
  index: number,
): unknown => {
  const mayBeBoolean = index === 0 || columnLength === 1;
  const isBit = columnType === BIT && columnLength === 1 && Buffer.isBuffer(value);
  const number = isBit ? value[0] : value;
  return mayBeBoolean && (number === 0 || number === 1) ? number === 1 : value;
};

interface Databases<Others> {
  readonly names: DatabaseNames;
  readonly main: DatabaseRows;
  /** The tables that `main` leaves out. */
  readonly bulk: ReadonlySet<string>;
  readonly others: Others;
}

const changesInAll = (
  before: Databases<OtherTables<CheckedRows>>,
  after: Databases<OtherTables<CheckedRows>>,
): TableChanges[] => {
  const compare = (oldRows: DatabaseRows, newRows: DatabaseRows, name: string) =>
    changesBetween(oldRows, newRows, name, before.names.main);
  return [
    ...compare(before.main, after.main, before.names.main),
    ...changesInOthers(before.others, after.others, compare),
  ];
};

export const mysqlStore = (
  endpoint: Endpoint,
  database: string | undefined,
): SqlStore<Databases<SavedDatabases>> => {
  const mainConnection = keptSession(endpoint, database);
  // A question about locks must not wait for a read or a restore, which may itself wait for one.
  const lockConnection = keptSession(endpoint, database);
  const others = new OtherDatabases(keptSession(endpoint, database));
  const cache = new RowCache();
  const bulk = new BulkTables();
  // Runs `work` on a new connection, so that it need not wait for a restore, and so that the user's
  // SQL leaves no settings or locks in the kept session.
  const inNewSession = <T>(work: (session: Session) => Promise<T>): Promise<T> =>
    withSession(endpoint, database, work);
  // The other databases have their own connection, so they are read while the main one is.
  const readAll = <Main, Others>(
    listTables: (session: Session) => Promise<Table[]>,
    readMain: (session: Session, tables: readonly Table[]) => Promise<Main>,
    readOthers: (names: readonly string[]) => Promise<Others>,
  ): Promise<Omit<Databases<Others>, 'main'> & { main: Main }> =>
    mainConnection.use(async (session) => {
      const names = await listDatabases(session);
      const readingOthers = readOthers(names.others);
      readingOthers.catch(() => {}); // a failure is thrown below, after the main transaction
      const all = await listTables(session);
      await checkRowCount(session, bulk);
      const tables = all.filter(({ name }) => !bulk.has(name));
      const main = await withSnapshot(session, () => readMain(session, tables));
      return { names, main, bulk: bulk.names, others: await readingOthers };
    });
  const readRows = async (session: Session, tables: readonly Table[]): Promise<DatabaseRows> =>
    cache.read(session, await checksumsOf(session, tables));
  const readWatched = () => readAll(watchedTablesOf, readRows, (names) => others.read(names));
  return {
    holds: 'tables',
    bulk,
    async fingerprints() {
      const checksums = await readAll(restorableTablesOf, checksumsOf, (names) =>
        others.fingerprints(names),
      );
      return new Map([...checksums.main, ...checksums.others]);
    },
    async save(earlier) {
      const saved = await readAll(
        restorableTablesOf,
        async (session, tables) =>
          saveTables(session, await checksumsOf(session, tables), earlier?.main),
        (names) => others.save(names, earlier?.others),
      );
      cache.expect(saved.main);
      return saved;
    },
    restore: (saved, includes) =>
      mainConnection.use(async (session) => {
        bulk.checkUnwritten();
        // The data may come from a server with other estimates, and a table that it lacks is emptied.
        const isSaved = (name: string): boolean =>
          includes(name) && !saved.bulk.has(name) && !bulk.has(name);
        await restoreRows(session, saved.main, isSaved, (tables) => readRows(session, tables));
        cache.expect(saved.main);
        await others.restore((await listDatabases(session)).others, saved.others, includes);
      }),
    changesBetween: (before, after) =>
      changesInAll(
        { ...before, others: savedTablesOf(before.others) },
        { ...after, others: savedTablesOf(after.others) },
      ),
    generators: () => inNewSession(generatorStatements),
    advanceGenerators: (statements) => inNewSession((session) => loadDump(session, statements)),
    async watchRows() {
      const before = await readWatched();
      return async () => changesInAll(before, await readWatched());
    },
    unreadDatabases: others.unread,
    async columns() {
      const tables = await readAll(watchedTablesOf, readRows, (names) => others.columns(names));
      return [
        ...[...tables.main].map(([name, { columns }]) => ({ table: name.toLowerCase(), columns })),
        ...tables.others,
      ];
    },
    indirectNames: () => mainConnection.use(indirectNames),
    blockedStatements: () => lockConnection.use(blockedStatements),
    isEmpty: async () => (await inNewSession(tablesOf)).length === 0,
    // An account that may create others may also see them here.
    accounts: () =>
      inNewSession(async ({ query }) =>
        String(
          await query('select distinct grantee from information_schema.user_privileges order by 1'),
        ),
      ),
    dump: () => inNewSession(dumpDatabase),
    async load(statements) {
      try {
        await inNewSession((session) => loadDump(session, statements));
      } catch (error) {
        // The failure may have closed the first connection.
        await inNewSession(dropTables);
        throw error;
      }
    },
    read: (sql) =>
      inNewSession(async ({ query, connection }) => {
        await query('start transaction read only');
        const [rows, fields] = await connection.query<RowDataPacket[]>({
          sql,
          timeout: STATEMENT_LIMIT,
        });
        return rows.map((row) =>
          fields.map(
            (field, index) => [field.name, asBooleanIfMeant(row[index], field, index)] as const,
          ),
        );
      }),
    [Symbol.dispose]() {
      mainConnection[Symbol.dispose]();
      lockConnection[Symbol.dispose]();
      others[Symbol.dispose]();
    },
  };
};
