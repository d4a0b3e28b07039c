/**
 * Saves and restores the rows of a PostgreSQL database while the application stays connected. It
 * finds the changed rows through a mirror of the tables, and writes back only those.
 */

import type { Client } from 'pg';
import { within } from '../../../model/deadline.ts';
import { changesInOthers } from '../../other-databases.ts';
import { checkSize, type SqlStore, STATEMENT_LIMIT, UnrestorableData } from '../../store.ts';
import { blockedStatements } from './blocked-statements.ts';
import { Compactor } from './compactor.ts';
import { checksumsOf, partsOf, rowsOfPart } from './data-parts.ts';
import { dumpDatabase, storedSettingsOf } from './dump.ts';
import { generatorStatements } from './generators.ts';
import { Mirror, type Reading } from './mirror.ts';
import type { Moment } from './moment.ts';
import { OtherDatabases } from './other-databases.ts';
import { indirectNames, MANAGING_EXTENSIONS, USERS_RELATIONS } from './relations.ts';
import { restoreSavedData, type SavedData } from './restore.ts';
import { Session } from './session.ts';
import {
  databaseOf,
  keptSession,
  type StoreTarget,
  socketOf,
  withNewClient,
} from './store-connection.ts';
import { changesBetween, checksumOf, columnsIn, totalRowCountOf } from './table-state.ts';
import { TRANSACTION_SETTINGS, withSnapshot } from './transaction.ts';

const TABLES_AND_SEQUENCES = `select from ${USERS_RELATIONS} where relkind in ('r', 'S')`;

/** @throws UnrestorableData if the tables and parts together have too many rows */
const checksumsOfParts = async (session: Session, { catalog, tables }: Reading) => {
  const { byPart, rowCount } = await checksumsOf(session, partsOf(catalog));
  checkSize(totalRowCountOf(tables) + rowCount, 'rows');
  return byPart;
};

const fingerprintsOf = async (session: Session, reading: Reading): Promise<Map<string, string>> => {
  const ofTables = [...reading.tables].map(([id, table]) => [id, checksumOf(table)] as const);
  return new Map([...ofTables, ...(await checksumsOfParts(session, reading))]);
};

const saveData = async (
  session: Session,
  reading: Reading,
  earlier: SavedData | undefined,
): Promise<SavedData> => {
  const [extension] = reading.catalog.managingExtensions;
  if (extension) throw new UnrestorableData(`the extension ${extension}`);
  const checksums = await checksumsOfParts(session, reading);
  const rows = partsOf(reading.catalog).map(async (part) => {
    const isUnchanged = checksums.get(part.id) === earlier?.checksums.get(part.id);
    const known = isUnchanged ? earlier?.rows.get(part.id) : undefined;
    return [part.id, known ?? (await rowsOfPart(session, part))] as const;
  });
  return { tables: reading.tables, checksums, rows: new Map(await Promise.all(rows)) };
};

export const postgresStore = (target: StoreTarget): SqlStore<SavedData> => {
  const connection = keptSession(target);
  // A question about locks must not wait for a read or a restore, which may itself wait for one.
  const lockConnection = keptSession(target);
  const mirror = new Mirror();
  // A session that turns triggers off loses all its plans, and planning the mirror's scan again
  // would take longer than the restore. A write always follows a read, which has found the primary.
  const writeConnection = keptSession(target, ({ life }) => life === mirror.moment?.life);
  const others = new OtherDatabases(target);
  const compactor = new Compactor();
  const readMain = async (
    session: Session,
    moment: Moment | undefined,
    limits = { anySize: false },
  ) => mirror.at(moment, limits) ?? withSnapshot(session, () => mirror.read(session, limits));
  const withAllData = <T>(work: (session: Session, reading: Reading) => Promise<T>): Promise<T> =>
    connection.use((session, moment) => {
      const workOn = async (reading: Reading): Promise<T> => {
        await others.checkUnused(session, reading);
        return work(session, reading);
      };
      const known = mirror.at(moment);
      // The parts are not in the mirror, and must be read in the same snapshot as the tables.
      if (known && partsOf(known.catalog).length === 0) return workOn(known);
      return withSnapshot(session, async () =>
        workOn(await (known ? mirror.confirm(session) : mirror.read(session))),
      );
    });
  // Runs `work` on a new connection, so that it need not wait for a restore, and so that the user's
  // SQL leaves no settings or locks in the kept session. Nothing is committed unless `work` does
  // so.
  const inTransaction = <T>(work: (client: Client) => Promise<T>): Promise<T> =>
    withNewClient(target, async (client) => {
      await client.query(
        `begin isolation level repeatable read; ${TRANSACTION_SETTINGS.join(';')}`,
      );
      return work(client);
    });
  const load = (statements: readonly string[]): Promise<void> =>
    inTransaction(async (client) => {
      // The server answers only after the last statement.
      socketOf(client).setTimeout(0);
      await client.query([...statements, 'commit'].join(';\n'));
    });
  const readTables = () =>
    connection.use(async (session, moment) => {
      const reading = await readMain(session, moment);
      return { main: reading.tables, others: await others.read(session, reading) };
    });
  return {
    holds: 'tables',
    bulk: mirror.bulk,
    fingerprints: () => withAllData(fingerprintsOf),
    save: (earlier) => withAllData((session, reading) => saveData(session, reading, earlier)),
    restore: (saved, shouldRestore) =>
      connection.use(async (session, moment) => {
        const reading = await readMain(session, moment, { anySize: true });
        await others.checkUnused(session, reading);
        const relations = reading.catalog.relations.filter(({ name }) => shouldRestore(name));
        await compactor.beforeRestore(session, relations);
        await writeConnection.use((writer) =>
          restoreSavedData(writer, { mirror, relations, saved, shouldRestore }),
        );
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
    indirectNames: () =>
      connection.use((session) => withSnapshot(session, () => indirectNames(session))),
    blockedStatements: () =>
      lockConnection.use(({ client }) =>
        within(STATEMENT_LIMIT, 'the database', blockedStatements(client)),
      ),
    isEmpty: () =>
      inTransaction(async (client) => (await client.query(TABLES_AND_SEQUENCES)).rows.length === 0),
    accounts: () =>
      inTransaction(async (client) =>
        JSON.stringify((await client.query('select rolname from pg_roles order by 1')).rows),
      ),
    dump: () =>
      inTransaction(async (client) => {
        const session = new Session(client);
        const [extension] = await session.query<{ name: string }>(MANAGING_EXTENSIONS);
        if (extension) throw new UnrestorableData(`the extension ${extension.name}`);
        await others.checkUnused(session);
        socketOf(client).setTimeout(0);
        const dump = await dumpDatabase(target.endpoint, await databaseOf(target));
        return [dump, ...(await storedSettingsOf(session))];
      }),
    load,
    read: (text) =>
      inTransaction(async (client) => {
        await client.query('set transaction read only');
        // A named statement is prepared, so the text cannot contain several statements.
        const { rows, fields } = await client.query({ name: 'invariant', text, rowMode: 'array' });
        return rows.map((row) => fields.map(({ name }, index) => [name, row[index]] as const));
      }),
    [Symbol.dispose]() {
      for (const kept of [connection, lockConnection, writeConnection]) kept[Symbol.dispose]();
    },
  };
};
