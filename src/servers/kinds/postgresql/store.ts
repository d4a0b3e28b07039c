/**
 * Saves and restores the rows of a PostgreSQL database while the application stays connected. A
 * test of the application's data uses it to start each trial (one race or fault) from the same
 * state. It compares a checksum of each table, and rewrites only the tables that changed.
 */

import type { Client } from 'pg';
import type { TableChanges } from '../../../model/table-changes.ts';
import type { Endpoint } from '../../../model/topology.ts';
import { netChanges } from '../../row-changes.ts';
import { checkSize, type SqlStore, STATEMENT_LIMIT } from '../../store.ts';
import { blockedStatements } from './blocked-statements.ts';
import { newClient } from './client.ts';
import {
  checksumsOf,
  OTHER_DATABASES,
  partsOf,
  queryEach,
  TRANSACTION_SETTINGS,
} from './data-parts.ts';
import { dumpDatabase } from './dump.ts';
import { indirectNames, relationsOf, USERS_RELATIONS } from './relations.ts';
import { restoreSnapshot, type Snapshot } from './restore.ts';
import { parseRow } from './row-text.ts';

const TABLES_AND_SEQUENCES = `select from ${USERS_RELATIONS} where relkind in ('r', 'S')`;
/** Finds what a dump of this database would miss: other databases, and stored settings. */
const BEYOND_A_DUMP = `${OTHER_DATABASES} union all select from pg_db_role_setting`;

const takeSnapshot = async (client: Client): Promise<Snapshot> => {
  const parts = await partsOf(client);
  const { byPart, rowCount } = await checksumsOf(client, parts);
  checkSize(rowCount, 'rows');
  const rows = await queryEach(
    client,
    parts.map(({ read }) => read),
  );
  return {
    checksums: byPart,
    rows: new Map(parts.map(({ id }, index) => [id, rows[index]?.flat() ?? []])),
  };
};

/** Lists all rows as added. */
const allRows = async (client: Client): Promise<TableChanges[]> => {
  const tables = (await relationsOf(client)).filter(({ isView }) => !isView);
  const counts = await queryEach(
    client,
    tables.map(({ id }) => `select count(*) from only ${id}`),
  );
  checkSize(
    counts.flat(2).reduce((sum, count) => sum + Number(count), 0),
    'rows',
  );
  const texts = await queryEach(
    client,
    tables.map(({ id }) => `select (t.*)::text from only ${id} t`),
  );
  return tables.map(({ name, schema, key, columns }, index) => ({
    table: tables.some((other) => other.name === name && other.schema !== schema)
      ? `${schema}.${name}`
      : name,
    key,
    added: texts[index]?.flat().map((text) => parseRow(text, columns)) ?? [],
    removed: [],
  }));
};

export const postgresStore = (endpoint: Endpoint, database: string): SqlStore => {
  // Runs `work` on a new connection. None is kept, as a fault may restart the server.
  const withClient = async <T>(work: (client: Client) => Promise<T>): Promise<T> => {
    const client = await newClient(endpoint, 'redlock-chaos', {
      database,
      connectionTimeoutMillis: STATEMENT_LIMIT,
    });
    await client.connect();
    try {
      return await work(client);
    } finally {
      await client.end();
    }
  };
  // All statements of `work` see the same snapshot of the data.
  const inTransaction = <T>(work: (client: Client) => Promise<T>): Promise<T> =>
    withClient(async (client) => {
      await client.query(`begin isolation level repeatable read; ${TRANSACTION_SETTINGS}`);
      return work(client);
    });
  return {
    fingerprints: () =>
      inTransaction(async (client) => {
        const { byPart, rowCount } = await checksumsOf(client, await partsOf(client));
        checkSize(rowCount, 'rows');
        return byPart;
      }),
    async save() {
      const saved = await inTransaction(takeSnapshot);
      return (includes) => withClient((client) => restoreSnapshot(client, saved, includes));
    },
    async watchRows() {
      const before = (await inTransaction(allRows)).map((table) => ({
        ...table,
        added: [],
        removed: table.added,
      }));
      return async () => netChanges([...before, ...(await inTransaction(allRows))]);
    },
    indirectNames: () => inTransaction(indirectNames),
    blockedStatements: () => inTransaction(blockedStatements),
    isEmpty: () =>
      inTransaction(async (client) => (await client.query(TABLES_AND_SEQUENCES)).rows.length === 0),
    dump: () =>
      inTransaction(async (client) =>
        (await client.query(BEYOND_A_DUMP)).rows.length > 0
          ? undefined
          : [await dumpDatabase(endpoint, database)],
      ),
    load: (statements) =>
      inTransaction(async (client) => {
        await client.query([...statements, 'commit'].join(';\n'));
      }),
    read: (text) =>
      inTransaction(async (client) => {
        await client.query('set transaction read only');
        // A named statement is prepared, so the text cannot contain several statements.
        const { rows, fields } = await client.query({ name: 'invariant', text, rowMode: 'array' });
        return rows.map((row) => fields.map(({ name }, index) => [name, row[index]] as const));
      }),
  };
};
