/**
 * Saves and restores the rows of a PostgreSQL database while the application stays connected. A
 * test of the application's data uses it to start each trial (one race or fault) from the same
 * state. It finds the changed rows through a mirror of the tables, and writes back only those.
 */

import type { Client } from 'pg';
import { betweenTransactions } from '../../between-transactions.ts';
import { checkSize, type SqlStore } from '../../store.ts';
import { blockedStatements } from './blocked-statements.ts';
import { checksumsOf, partsOf, queryEach } from './data-parts.ts';
import { dumpDatabase } from './dump.ts';
import { Mirror } from './mirror.ts';
import {
  checkExtensions,
  checkOnlyDatabase,
  indirectNames,
  MANAGING_EXTENSIONS,
  OTHER_DATABASES,
  USERS_RELATIONS,
} from './relations.ts';
import { restoreSnapshot, type Snapshot } from './restore.ts';
import { databaseOf, keptClient, type StoreTarget, withNewClient } from './store-connection.ts';
import { changesBetween, checksumOf, columnsIn, rowCountOf } from './table-state.ts';
import { inShortTransaction, isConflict, TRANSACTION_SETTINGS } from './transaction.ts';

const TABLES_AND_SEQUENCES = `select from ${USERS_RELATIONS} where relkind in ('r', 'S')`;
/**
 * Finds what a dump of this database would miss, which are other databases and stored settings, or
 * what would need special steps to load.
 */
const BEYOND_A_DUMP = `${OTHER_DATABASES} union all select from pg_db_role_setting
  union all select from (${MANAGING_EXTENSIONS}) managing`;

/** @throws UnrestorableData */
const readData = async (client: Client, mirror: Mirror) => {
  await checkOnlyDatabase(client);
  const tables = await mirror.read(client);
  const parts = partsOf(await mirror.relations(client));
  const { byPart, rowCount } = await checksumsOf(client, parts);
  checkSize(
    [...tables.values()].reduce((sum, table) => sum + rowCountOf(table), rowCount),
    'rows',
  );
  return { tables, parts, checksums: byPart };
};

const takeSnapshot = async (client: Client, mirror: Mirror): Promise<Snapshot> => {
  await checkExtensions(client);
  const { tables, parts, checksums } = await readData(client, mirror);
  const rows = await queryEach(
    client,
    parts.map(({ read }) => read),
  );
  return {
    tables,
    checksums,
    rows: new Map(parts.map(({ id }, index) => [id, rows[index]?.flat() ?? []])),
  };
};

export const postgresStore = (target: StoreTarget): SqlStore => {
  const connection = keptClient(target);
  const mirror = new Mirror();
  // All statements of `work` see the same snapshot of the data.
  const inSnapshot = <T>(work: (client: Client) => Promise<T>): Promise<T> =>
    connection.use((client) =>
      betweenTransactions(
        () => inShortTransaction(client, 'repeatable read', () => work(client)),
        isConflict,
      ),
    );
  // This has a connection of its own, so it need not wait for a restore, and the user's SQL leaves
  // no settings or locks in the kept session.
  const inTransaction = <T>(work: (client: Client) => Promise<T>): Promise<T> =>
    withNewClient(target, async (client) => {
      await client.query(`begin isolation level repeatable read; ${TRANSACTION_SETTINGS}`);
      return work(client);
    });
  const readTables = () => inSnapshot((client) => mirror.read(client));
  return {
    async fingerprints() {
      const { tables, checksums } = await inSnapshot((client) => readData(client, mirror));
      const ofTables = [...tables].map(([id, table]) => [id, checksumOf(table)] as const);
      return new Map([...ofTables, ...checksums]);
    },
    async save() {
      const saved = await inSnapshot((client) => takeSnapshot(client, mirror));
      return (includes) =>
        connection.use((client) => restoreSnapshot(client, mirror, saved, includes));
    },
    async watchRows() {
      const before = await readTables();
      return async () => changesBetween(before, await readTables());
    },
    columns: async () => columnsIn(await readTables()),
    indirectNames: () => inSnapshot(indirectNames),
    blockedStatements: () => inTransaction(blockedStatements),
    isEmpty: () =>
      inTransaction(async (client) => (await client.query(TABLES_AND_SEQUENCES)).rows.length === 0),
    dump: () =>
      inTransaction(async (client) =>
        (await client.query(BEYOND_A_DUMP)).rows.length > 0
          ? undefined
          : [await dumpDatabase(target.endpoint, await databaseOf(target))],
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
    [Symbol.dispose]: () => connection[Symbol.dispose](),
  };
};
