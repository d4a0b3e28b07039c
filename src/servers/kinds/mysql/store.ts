/**
 * Saves and restores the rows of a MySQL database while the application stays connected. A test of
 * the application's data uses it to start each trial (one race or fault) from the same state. It
 * compares a checksum of each table, and rewrites only those that changed.
 */

import type { Connection, RowDataPacket } from 'mysql2/promise';
import type { Endpoint } from '../../../model/topology.ts';
import { MOST_SAVED_ROWS, type SqlStore, STATEMENT_LIMIT } from '../../store.ts';
import { blockedStatements } from './blocked-statements.ts';
import { withSession } from './session.ts';

const TABLES = `select table_name, auto_increment, table_rows, table_type from information_schema.tables
  where table_schema = database() and table_type <> 'VIEW'`;
const COLUMNS = `select column_name from information_schema.columns
  where table_schema = database() and table_name = ? and coalesce(generation_expression, '') = ''`;
/** Finds triggers. A database with one cannot be restored here, as the trigger would fire. */
const TRIGGERS = 'select 1 from information_schema.triggers where trigger_schema = database()';
/** Finds what `dump` would miss: triggers, routines, events, views and other databases. */
const BEYOND_A_DUMP = `${TRIGGERS}
  union select 1 from information_schema.routines where routine_schema = database()
  union select 1 from information_schema.events where event_schema = database()
  union select 1 from information_schema.tables where table_schema not in ('information_schema', 'performance_schema', 'mysql', 'sys')
    and (table_schema <> database() or table_type <> 'BASE TABLE')`;
/**
 * Settings under which rows can be written back exactly: in any order of tables, and with an id of
 * 0 left as it is.
 */
const WITHOUT_CHECKS =
  "set foreign_key_checks = 0, lock_wait_timeout = 1, sql_mode = 'NO_AUTO_VALUE_ON_ZERO'";
const INSERT = 'insert into ?? (??) values ?';

/** Runs a query, and returns each row as an array. `?` stands for a value, and `??` for a name. */
type Ask = (sql: string, ...values: unknown[]) => Promise<unknown[][]>;

const readTable = async (ask: Ask, name: unknown) => {
  const columns = (await ask(COLUMNS, name)).flat();
  return { columns, rows: await ask('select ?? from ??', columns, name) };
};

interface SavedTable {
  readonly columns: unknown[];
  readonly rows: unknown[][];
  /** The table's next AUTO_INCREMENT value, or null if it has none. */
  readonly nextId: unknown;
}

/** Rewrites a table. One that was not saved is only emptied. */
const restoreTable = async (
  ask: Ask,
  name: string,
  saved: SavedTable | undefined,
): Promise<void> => {
  const { columns, rows = [], nextId } = saved ?? {};
  await ask('delete from ??', name);
  if (rows.length > 0) await ask(INSERT, name, columns, rows);
  if (nextId) await ask('alter table ?? auto_increment = ?', name, Number(nextId));
};

/**
 * The statements that recreate the database. Undefined if it is too large, or they would miss a
 * part.
 */
const dump = async (ask: Ask, connection: Connection): Promise<string[] | undefined> => {
  if ((await ask(BEYOND_A_DUMP)).length > 0) return undefined;
  const statements: string[] = [];
  for (const [name, , rowCount] of await ask(TABLES)) {
    if (Number(rowCount) > MOST_SAVED_ROWS) return undefined;
    const { columns, rows } = await readTable(ask, name);
    statements.push(String((await ask('show create table ??', name))[0]?.[1]));
    if (rows.length > 0) statements.push(connection.format(INSERT, [name, columns, rows]));
  }
  return statements;
};

/** Runs a dump. MySQL cannot roll back the creation of a table, so a failure drops all tables. */
const load = async (ask: Ask, statements: readonly string[]): Promise<void> => {
  await ask(WITHOUT_CHECKS);
  try {
    for (const statement of statements) await ask(statement);
  } catch (error) {
    for (const [name] of await ask(TABLES)) await ask('drop table ??', name);
    throw error;
  }
};

export const mysqlStore = (
  { host, port, username: user = '', password = '' }: Endpoint,
  database: string,
): SqlStore => {
  const withConnection = async <T>(
    work: (ask: Ask, connection: Connection) => Promise<T>,
  ): Promise<T> => {
    // The package is loaded only when a run needs it.
    const { default: mysql } = await import('mysql2/promise');
    const asText = { dateStrings: true, jsonStrings: true, supportBigNumbers: true };
    const connection = await mysql.createConnection({
      host,
      port,
      user,
      password,
      database,
      rowsAsArray: true,
      ...asText,
    });
    connection.on('error', () => {}); // every query reports its own failure
    try {
      return await work(
        async (sql, ...values) =>
          (await connection.query({ sql, values, timeout: STATEMENT_LIMIT }))[0] as unknown[][],
        connection,
      );
    } finally {
      connection.destroy();
    }
  };
  return {
    /**
     * A checksum of each table, by its name. Undefined if the data cannot be saved and restored
     * here: saved rows are kept in memory, and restoring them must have no side effects.
     */
    fingerprints: () =>
      withConnection(async (ask) => {
        const tables = await ask(TABLES);
        const isSmall =
          tables.reduce((sum, [, , rows]) => sum + Number(rows), 0) <= MOST_SAVED_ROWS;
        const isPlain =
          tables.every(([, , , type]) => type === 'BASE TABLE') &&
          (await ask(TRIGGERS)).length === 0;
        if (!isSmall || !isPlain || tables.length === 0) return undefined;
        const sums = await ask(
          'checksum table ??',
          tables.map(([name]) => name),
        );
        return new Map(
          tables.map(([name, nextId], index) => [String(name), `${sums[index]?.[1]} ${nextId}`]),
        );
      }),
    /** Saves all tables, and returns a function that restores those that are named in `changed`. */
    save: () =>
      withConnection(async (askNow) => {
        const saved = new Map<unknown, SavedTable>();
        for (const [name, nextId] of await askNow(TABLES)) {
          saved.set(name, { ...(await readTable(askNow, name)), nextId });
        }
        return (changed) =>
          withConnection(async (ask) => {
            await ask(WITHOUT_CHECKS);
            for (const name of changed) await restoreTable(ask, name, saved.get(name));
          });
      }),
    nameOf: (part) => part.toLowerCase(),
    blockedStatements: () =>
      withSession({ host, port, username: user, password }, database, blockedStatements),
    isEmpty: () => withConnection(async (ask) => (await ask(TABLES)).length === 0),
    dump: () => withConnection(dump),
    load: (statements) => withConnection((ask) => load(ask, statements)),
    /** Runs a query of the user, such as an invariant. Each row is a list of [column, value]. */
    read: (sql) =>
      withConnection(async (ask, connection) => {
        await ask('start transaction read only');
        const [rows, fields] = await connection.query<RowDataPacket[]>({
          sql,
          timeout: STATEMENT_LIMIT,
        });
        // MySQL has 1 and 0 for true and false, so those become booleans in the first column.
        const truthOf = (value: unknown, index: number): unknown =>
          index === 0 && (value === 0 || value === 1) ? value === 1 : value;
        return rows.map((row) =>
          fields.map(({ name }, index) => [name, truthOf(row[index], index)] as const),
        );
      }),
  };
};
