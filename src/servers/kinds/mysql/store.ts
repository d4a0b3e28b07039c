/** Saves and restores the rows of a MySQL database while the application stays connected. */

import type { Connection, RowDataPacket } from 'mysql2/promise';
import type { Endpoint } from '../../../model/topology.ts';
import { MOST_SAVED_ROWS, type SqlStore, STATEMENT_LIMIT } from '../../store.ts';

const TABLES = `select table_name, auto_increment, table_rows, table_type from information_schema.tables
  where table_schema = database() and table_type <> 'VIEW'`;
const COLUMNS = `select column_name from information_schema.columns
  where table_schema = database() and table_name = ? and coalesce(generation_expression, '') = ''`;
/** A trigger would fire while its table is restored. */
const TRIGGERS = 'select 1 from information_schema.triggers where trigger_schema = database()';

type Ask = (sql: string, ...values: unknown[]) => Promise<unknown[][]>;

export const mysqlStore = ({ host, port, username: user = '', password = '' }: Endpoint, database: string): SqlStore => {
  const connected = async <T>(work: (ask: Ask, connection: Connection) => Promise<T>): Promise<T> => {
    // Loaded only when needed.
    const { default: mysql } = await import('mysql2/promise');
    const asText = { dateStrings: true, jsonStrings: true, supportBigNumbers: true };
    const connection = await mysql.createConnection({ host, port, user, password, database, rowsAsArray: true, ...asText });
    connection.on('error', () => {}); // every query reports its own failure
    try {
      return await work(
        async (sql, ...values) => (await connection.query({ sql, values, timeout: STATEMENT_LIMIT }))[0] as unknown[][],
        connection,
      );
    } finally {
      connection.destroy();
    }
  };
  return {
    fingerprints: () =>
      connected(async (ask) => {
        const tables = await ask(TABLES);
        const isSmall = tables.reduce((sum, [, , rows]) => sum + Number(rows), 0) <= MOST_SAVED_ROWS;
        const isPlain = tables.every(([, , , type]) => type === 'BASE TABLE') && (await ask(TRIGGERS)).length === 0;
        if (!isSmall || !isPlain || tables.length === 0) return undefined;
        const sums = await ask(
          'checksum table ??',
          tables.map(([name]) => name),
        );
        return new Map(tables.map(([name, next], index) => [String(name), `${sums[index]?.[1]} ${next}`]));
      }),
    save: () =>
      connected(async (askNow) => {
        const saved = new Map<unknown, { columns: unknown[]; rows: unknown[][]; next: unknown }>();
        for (const [name, next] of await askNow(TABLES)) {
          const columns = (await askNow(COLUMNS, name)).flat();
          saved.set(name, { columns, next, rows: await askNow('select ?? from ??', columns, name) });
        }
        return (changed) =>
          connected(async (ask) => {
            await ask("set foreign_key_checks = 0, lock_wait_timeout = 1, sql_mode = 'NO_AUTO_VALUE_ON_ZERO'");
            for (const name of changed) {
              const { columns, rows = [], next } = saved.get(name) ?? {};
              await ask('delete from ??', name);
              if (rows.length > 0) await ask('insert into ?? (??) values ?', name, columns, rows);
              if (next) await ask('alter table ?? auto_increment = ?', name, Number(next));
            }
          });
      }),
    read: (sql) =>
      connected(async (ask, connection) => {
        await ask('start transaction read only');
        const [rows, fields] = await connection.query<RowDataPacket[]>({ sql, timeout: STATEMENT_LIMIT });
        // MySQL has 1 and 0 for true and false.
        const truthOf = (value: unknown, index: number): unknown => (index === 0 && (value === 0 || value === 1) ? value === 1 : value);
        return rows.map((row) => fields.map(({ name }, index) => [name, truthOf(row[index], index)] as const));
      }),
  };
};
