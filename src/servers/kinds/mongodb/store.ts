/** Saves, compares and restores the documents of a MongoDB while the application stays connected. */

import { plainName } from '../../../history/queries/sql-names.ts';
import type { Endpoint } from '../../../model/topology.ts';
import { KeptConnection } from '../../kept-connection.ts';
import type { RowStore } from '../../store.ts';
import { closeSession, openSession, type Session } from './client.ts';
import { pairedCollections, type Snapshot } from './documents.ts';
import { listCollections, Mirror } from './mirror.ts';
import { blockedStatements } from './operations.ts';
import { restoreCollection } from './restore.ts';
import { changesBetween, columnsIn, fingerprintsOf } from './rows.ts';
import { endAbandonedTransactions, endOpenTransactions } from './transactions.ts';

/** It covers all databases, since an application may use any, whichever its URL names. */
export const mongoStore = (
  endpoint: Endpoint,
  database: string | undefined,
): RowStore<Snapshot> => {
  const keptSession = () =>
    new KeptConnection<Session>({
      open: () => openSession(endpoint, database),
      check: async () => {}, // the driver reconnects by itself
      close: closeSession,
    });
  const connection = keptSession();
  // A question about locks must not wait for a restore, which may itself wait for one.
  const lockConnection = keptSession();
  const mirror = new Mirror();
  const read = (): Promise<Snapshot> => connection.use((session) => mirror.read(session));
  return {
    holds: 'documents',
    fingerprints: async () => fingerprintsOf(await read()),
    save: read,
    restore: (saved, includes) =>
      connection.use(async (session) => {
        await endOpenTransactions(session);
        const restores = pairedCollections(saved, await mirror.read(session))
          .filter(({ name }) => includes(plainName(name)))
          .map(({ before: documents, after: current, ...collection }) =>
            restoreCollection(session, { ...collection, documents }, current),
          );
        await Promise.all(restores);
      }),
    changesBetween,
    async watchRows() {
      const before = await read();
      return async () => changesBetween(before, await read());
    },
    unreadDatabases: mirror.timeSeries,
    columns: async () => columnsIn(await read()),
    async indirectNames() {
      // With `--state`, a test can do without a server that refuses us.
      const collections = await connection.use(listCollections).catch(() => []);
      return collections.flatMap(({ name, type }) => (type === 'view' ? plainName(name) : []));
    },
    blockedStatements: () => lockConnection.use(blockedStatements),
    endAbandonedTransactions: () => lockConnection.use(endAbandonedTransactions),
    isEmpty: async () => (await connection.use(listCollections)).length === 0,
    [Symbol.dispose]() {
      connection[Symbol.dispose]();
      lockConnection[Symbol.dispose]();
    },
  };
};
