/**
 * Saves and restores the rows of a PostgreSQL database while the application stays connected. It
 * finds the changed rows through a mirror of the tables, and writes back only those.
 */

import type { Client } from 'pg';
import { changesInOthers } from '../../other-databases.ts';
import { checkSize, type SqlStore } from '../../store.ts';
import { blockedStatements } from './blocked-statements.ts';
import { checksumsOf, partsOf, queryEach } from './data-parts.ts';
import { dumpDatabase } from './dump.ts';
import { generatorStatements } from './generators.ts';
import { Mirror } from './mirror.ts';
import { listOtherDatabases, OtherDatabases } from './other-databases.ts';
import {
  checkExtensions,
  indirectNames,
  MANAGING_EXTENSIONS,
  USERS_RELATIONS,
} from './relations.ts';
import { restoreSavedData, type SavedData } from './restore.ts';
import { databaseOf, keptClient, type StoreTarget, withNewClient } from './store-connection.ts';
import { changesBetween, checksumOf, columnsIn, rowCountOf } from './table-state.ts';
import { TRANSACTION_SETTINGS, withSnapshot } from './transaction.ts';

const TABLES_AND_SEQUENCES = `select from ${USERS_RELATIONS} where relkind in ('r', 'S')`;
/**
 * Finds what rules out a dump: stored settings, which it would miss, and extensions that would need
 * special steps to load.
 */
const BEYOND_A_DUMP = `select from pg_db_role_setting
  union all select from (${MANAGING_EXTENSIONS}) managing`;

/** @throws UnrestorableData */
const readData = async (client: Client, mirror: Mirror, others: OtherDatabases) => {
  await others.checkUnused(client);
  const tables = await mirror.read(client);
  const parts = partsOf(await mirror.relations(client));
  const { byPart, rowCount } = await checksumsOf(client, parts);
  checkSize(
    [...tables.values()].reduce((sum, table) => sum + rowCountOf(table), rowCount),
    'rows',
  );
  return { tables, parts, checksums: byPart };
};

const saveData = async (
  client: Client,
  mirror: Mirror,
  others: OtherDatabases,
  earlier: SavedData | undefined,
): Promise<SavedData> => {
  await checkExtensions(client);
  const { tables, parts, checksums } = await readData(client, mirror, others);
  const changed = parts.filter(({ id }) => checksums.get(id) !== earlier?.checksums.get(id));
  const results = await queryEach(
    client,
    changed.map(({ read }) => read),
  );
  const rows = changed.map(({ id }, index) => [id, results[index]?.flat() ?? []] as const);
  return { tables, checksums, rows: new Map([...(earlier?.rows ?? []), ...rows]) };
};

export const postgresStore = (target: StoreTarget): SqlStore<SavedData> => {
  const connection = keptClient(target);
  const mirror = new Mirror();
  const others = new OtherDatabases(target);
  const inSnapshot = <T>(work: (client: Client) => Promise<T>): Promise<T> =>
    connection.use((client) => withSnapshot(client, () => work(client)));
  // Runs `work` on a new connection, so that it need not wait for a restore, and so that the user's
  // SQL leaves no settings or locks in the kept session. Nothing is committed unless `work` does
  // so.
  const inTransaction = <T>(work: (client: Client) => Promise<T>): Promise<T> =>
    withNewClient(target, async (client) => {
      await client.query(`begin isolation level repeatable read; ${TRANSACTION_SETTINGS}`);
      return work(client);
    });
  const load = (statements: readonly string[]): Promise<void> =>
    inTransaction(async (client) => {
      await client.query([...statements, 'commit'].join(';\n'));
    });
  const readTables = () =>
    connection.use(async (client) => ({
      main: await withSnapshot(client, () => mirror.read(client)),
      others: await others.read(await listOtherDatabases(client)),
    }));
  return {
    async fingerprints() {
      const { tables, checksums } = await inSnapshot((client) => readData(client, mirror, others));
      const tableChecksums = [...tables].map(([id, table]) => [id, checksumOf(table)] as const);
      return new Map([...tableChecksums, ...checksums]);
    },
    save: (earlier) => inSnapshot((client) => saveData(client, mirror, others, earlier)),
    restore: (saved, includes) =>
      connection.use(async (client) => {
        await others.checkUnused(client);
        await restoreSavedData(client, mirror, saved, includes);
      }),
    changesBetween: (before, after) => changesBetween(before.tables, after.tables),
    generators: () => inTransaction(generatorStatements),
    advanceGenerators: load,
    async watchRows() {
      const before = await readTables();
      return async () => {
        const after = await readTables();
        return [
          ...changesBetween(before.main, after.main),
          ...changesInOthers(before.others, after.others, changesBetween),
        ];
      };
    },
    unreadDatabases: others.unread,
    async columns() {
      const tables = await readTables();
      const otherColumns = [...tables.others].flatMap(([name, state]) =>
        state ? columnsIn(state, name) : [],
      );
      return [...columnsIn(tables.main), ...otherColumns];
    },
    indirectNames: () => inSnapshot(indirectNames),
    blockedStatements: () => inTransaction(blockedStatements),
    isEmpty: () =>
      inTransaction(async (client) => (await client.query(TABLES_AND_SEQUENCES)).rows.length === 0),
    dump: () =>
      inTransaction(async (client) =>
        (await client.query(BEYOND_A_DUMP)).rows.length > 0 || (await others.mayHaveData(client))
          ? undefined
          : [await dumpDatabase(target.endpoint, await databaseOf(target))],
      ),
    load,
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
