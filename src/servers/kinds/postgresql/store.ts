/**
 * Saves and restores the rows and sequences of a PostgreSQL database while the application stays
 * connected. A test of the application's data uses it to start each trial (one race or fault) from
 * the same state. It compares a fingerprint of each table, and rewrites only those that changed.
 */

import type { Client } from 'pg';
import type { Endpoint } from '../../../model/topology.ts';
import { MOST_SAVED_ROWS, type SqlStore, STATEMENT_LIMIT } from '../../store.ts';
import { blockedStatements } from './blocked-statements.ts';
import { newClient } from './client.ts';
import { dumpDatabase } from './dump.ts';
import { quoted } from './schema.ts';

/** Lists the user's tables and sequences, each with the columns that an INSERT may set. */
const TABLES = `select format('%I.%I', nspname, relname) as name, relkind = 'S' as "isSequence",
    (select string_agg(quote_ident(attname), ', ') from pg_attribute where attrelid = c.oid and attnum > 0 and not attisdropped and attgenerated = '') as columns
  from pg_class c join pg_namespace n on n.oid = relnamespace
  where relkind in ('r', 'S') and nspname !~ '^(pg_|information_schema$|redlock_chaos$)'`;
const OTHER_DATABASES =
  "select from pg_database where not datistemplate and datname not in ('postgres', current_database())";
/** Finds what a dump of this database would miss: other databases, and stored settings. */
const BEYOND_A_DUMP = `${OTHER_DATABASES} union all select from pg_db_role_setting`;
/**
 * Turns off foreign keys and triggers for the transaction. On our own server the user lacks the
 * right to do so, and calls a function that docker-compose.yml defines.
 */
const WITHOUT_TRIGGERS = `do $$ begin
  if to_regproc('redlock_chaos_no_triggers') is null then set local session_replication_role = replica; else perform redlock_chaos_no_triggers(); end if;
end $$`;

interface Table {
  readonly name: string;
  readonly isSequence: boolean;
  readonly columns: string;
}

/** A SELECT for the table's number of rows, and a checksum that ignores their order. */
const fingerprintOf = ({ name, isSequence }: Table): string =>
  isSequence
    ? `select ${quoted(name)} as name, 0 as size, concat(last_value, is_called) as print from ${name}`
    : `select ${quoted(name)} as name, count(*) as size, concat(sum(hashtextextended((t.*)::text, 0))) as print from only ${name} t`;

/**
 * Restores one table or sequence. `rows` has each row as the text of its row type, or else a
 * sequence's last value and whether that was handed out. It is undefined if nothing was saved.
 */
const restore = async (
  client: Client,
  { name, isSequence, columns }: Table,
  rows: readonly string[] | undefined,
): Promise<unknown> => {
  if (isSequence) {
    return rows
      ? client.query('select setval($1, $2, $3)', [name, ...rows])
      : client.query(`alter sequence ${name} restart`);
  }
  await client.query(`delete from only ${name}`);
  return client.query(
    `insert into ${name} (${columns}) overriding system value select ${columns} from unnest($1::text[]::${name}[])`,
    [rows ?? []],
  );
};

export const postgresStore = (endpoint: Endpoint, database: string): SqlStore => {
  // Runs `work` in a transaction on a new connection. None is kept, as a fault may restart the
  // server.
  const withClient = async <T>(work: (client: Client) => Promise<T>): Promise<T> => {
    const client = await newClient(endpoint, 'redlock-chaos', {
      database,
      connectionTimeoutMillis: STATEMENT_LIMIT,
    });
    await client.connect();
    try {
      await client.query(`begin; set local statement_timeout = ${STATEMENT_LIMIT}`);
      return await work(client);
    } finally {
      await client.end();
    }
  };
  const tablesOf = async (client: Client): Promise<Table[]> =>
    (await client.query<Table>(TABLES)).rows;
  return {
    /**
     * A checksum of each table and sequence, by its name. Undefined if the data cannot be saved:
     * some of it is in other databases, or it has too many rows to keep in memory.
     */
    fingerprints: () =>
      withClient(async (client) => {
        if ((await client.query(OTHER_DATABASES)).rows.length > 0) return undefined;
        const { rows } = await client.query(
          (await tablesOf(client)).map(fingerprintOf).join(' union all '),
        );
        const isSmall = rows.reduce((sum, { size }) => sum + Number(size), 0) <= MOST_SAVED_ROWS;
        return isSmall ? new Map(rows.map(({ name, print }) => [name, print])) : undefined;
      }),
    /** Saves all data, and returns a function that restores the tables that `changed` names. */
    save: () =>
      withClient(async (saving) => {
        const saved = new Map<string, string[]>();
        for (const { name, isSequence } of await tablesOf(saving)) {
          const text = isSequence
            ? `select last_value::text, is_called::text from ${name}`
            : `select (t.*)::text from only ${name} t`;
          saved.set(name, (await saving.query({ text, rowMode: 'array' })).rows.flat());
        }
        return (changed) =>
          withClient(async (client) => {
            await client.query(WITHOUT_TRIGGERS);
            for (const table of await tablesOf(client)) {
              if (changed.includes(table.name)) await restore(client, table, saved.get(table.name));
            }
            await client.query('commit');
          });
      }),
    nameOf: (part) =>
      part
        .replace(/^(?:"[^"]*"|\w+)\./, '')
        .replaceAll('"', '')
        .toLowerCase(),
    blockedStatements: () => withClient(blockedStatements),
    isEmpty: () => withClient(async (client) => (await tablesOf(client)).length === 0),
    /** The SQL that recreates the database. Undefined if it would miss a part of the data. */
    dump: () =>
      withClient(async (client) =>
        (await client.query(BEYOND_A_DUMP)).rows.length > 0
          ? undefined
          : [await dumpDatabase(endpoint, database)],
      ),
    load: (statements) =>
      withClient(async (client) => {
        await client.query([...statements, 'commit'].join(';\n'));
      }),
    /** Runs a query of the user, such as an invariant. Each row is a list of [column, value]. */
    read: (text) =>
      withClient(async (client) => {
        await client.query('set transaction read only');
        // A named statement is prepared, so the text cannot contain several statements.
        const { rows, fields } = await client.query({ name: 'invariant', text, rowMode: 'array' });
        return rows.map((row) => fields.map(({ name }, index) => [name, row[index]] as const));
      }),
  };
};
