/** A store keeps its connection, while faults replace the server or the session behind it. */

import { describe, expect, it, vi } from 'vitest';
import { openTogether } from '../model/open-together.ts';
import type { TopologyKind } from '../model/topology.ts';
import { withCluster } from '../servers/cluster.fixture.ts';
import type { Cluster } from '../servers/cluster.ts';
import { keptSession as keptMysqlSession } from '../servers/kinds/mysql/session.ts';
import { withSnapshot as withMysqlSnapshot } from '../servers/kinds/mysql/transaction.ts';
import { PostgresClient } from '../servers/kinds/postgresql/client.ts';
import { postgresClients } from '../servers/kinds/postgresql/clients.ts';
import type { PostgresServer } from '../servers/kinds/postgresql/server.ts';
import { keptSession } from '../servers/kinds/postgresql/store-connection.ts';
import { withSnapshot } from '../servers/kinds/postgresql/transaction.ts';
import { startServersAndStores, startStores } from './stores.fixture.ts';
import { Stores } from './stores.ts';

const PATIENCE = { timeout: 30_000 };

describe.for(['postgresql', 'mysql'] as const)('on %s', (database) => {
  it('connects again when its session has ended, and leaves none behind', async ({ signal }) => {
    await using bed = await startStores(database, signal);
    const { stores, query } = bed;
    const sessions = async (): Promise<unknown[]> => {
      const sql =
        database === 'mysql'
          ? 'select id from information_schema.processlist where db = database() and id <> connection_id()'
          : "select pid from pg_stat_activity where application_name = 'redlock-chaos'";
      return (await query(sql)).flat();
    };
    await query('create table t (n int)');
    const saved = await stores.save();
    const [id] = await sessions();
    await query(database === 'mysql' ? `kill ${id}` : `select pg_terminate_backend(${id})`);
    await vi.waitFor(async () => expect(await sessions()).toEqual([]), PATIENCE);

    await query('insert into t values (1)');
    await stores.restore(saved);
    expect(await query('select n from t')).toEqual([]);

    await stores[Symbol.asyncDispose]();
    await vi.waitFor(async () => expect(await sessions()).toEqual([]), PATIENCE);
  });
});

/** The stores of the lock's servers, and a client at the address that the application gets. */
const openStores = (cluster: Cluster, on: TopologyKind) =>
  openTogether(async (open, close) => {
    const servers = cluster.serversFor('c1');
    const { variables } = await postgresClients.addresses(servers, open);
    const address = { host: variables['PGHOST'] ?? '', port: Number(variables['PGPORT']) };
    return {
      stores: open(new Stores({ servers, variables }, on)),
      connect: () => open(new PostgresClient(address)),
      [Symbol.asyncDispose]: close,
    };
  });

it('restores a promoted standby, although the old primary still answers', async () => {
  await withCluster('local', { topologies: ['postgresql'], apart: [] }, async (cluster) => {
    await using bed = await openStores(cluster, 'postgresql');
    await bed.connect().query('create table t (n int); insert into t values (1)');
    const saved = await bed.stores.save();
    const standbyName = cluster.serversFor('c1').nodes.at(-1)?.name ?? '';
    const standby = cluster.node(standbyName).server as PostgresServer;
    await vi.waitFor(async () => expect(await standby.value('select n from t')).toBe(1), PATIENCE);
    await cluster.succession?.handOver?.();
    await standby.call('update t set n = 2');

    await bed.stores.restore(saved);

    expect(await standby.value('select n from t')).toBe(1);
  });
});

it('gives up a read that is under way when PostgreSQL freezes', async ({ signal }) => {
  await using bed = await startServersAndStores('postgresql', signal);
  using kept = keptSession({ endpoint: bed.data, database: 'postgres', hasStandby: false });
  const read = kept.use((session) =>
    withSnapshot(session, () => bed.freeze().then(() => session.query('select 1'))),
  );
  await expect(read).rejects.toThrow('does not answer');
});

it('gives up a read that is under way when MySQL freezes', async ({ signal }) => {
  await using bed = await startServersAndStores('mysql', signal);
  using kept = keptMysqlSession({ ...bed.data, username: 'app' }, 'app');
  const read = kept.use((session) =>
    withMysqlSnapshot(session, () => bed.freeze().then(() => session.query('select 1'))),
  );
  await expect(read).rejects.toThrow('inactivity timeout');
});

it('follows each promotion, and has a synchronous standby for the next', async () => {
  const servers = { synchronous: true } as const;
  await withCluster(
    'local',
    { topologies: ['postgresql'], apart: [], servers },
    async (cluster) => {
      await using bed = await openStores(cluster, 'postgresql');
      await bed.connect().query('create table t (n int)');
      const readChanges = await bed.stores.watchRows();
      for (const [index, primary] of ['postgres-2', 'postgres-1', 'postgres-2'].entries()) {
        await cluster.succession?.handOver?.();
        await bed.connect().query(`insert into t values (${index})`);
        await cluster.succession?.reinstate?.();

        expect(await cluster.succession?.primary()).toBe(primary);
        const server = cluster.node(primary).server as PostgresServer;
        const standby = () => server.value('select sync_state from pg_stat_replication');
        await vi.waitFor(async () => expect(await standby()).toBe('sync'), PATIENCE);
        expect(await server.value('select count(*)::int from t')).toBe(index + 1);
        expect(await readChanges()).toMatchObject([{ added: { length: index + 1 } }]);
      }
    },
  );
});

it('names a database that PgBouncer cannot reach', async () => {
  await withCluster('local', { topologies: ['postgresql-pooled'], apart: [] }, async (cluster) => {
    await using bed = await openStores(cluster, 'postgresql-pooled');
    await bed.connect().query('create database billing');
    await bed.connect().query('create database closed allow_connections false');
    await bed.stores.watchRows();
    expect(bed.stores.unreadDatabases).toEqual(['closed']);
  });
});

it('watches rows through PgBouncer, which gives it another session', async () => {
  await withCluster('local', { topologies: ['postgresql-pooled'], apart: [] }, async (cluster) => {
    await using bed = await openStores(cluster, 'postgresql-pooled');
    await bed.connect().query('create table t (n int)');
    const readChanges = await bed.stores.watchRows();
    await bed.connect().query('insert into t values (1)');
    // This transaction takes the session that the store has used.
    await bed.connect().query('begin');
    expect(await readChanges()).toEqual([
      { table: 't', key: [], added: [{ n: '1' }], removed: [] },
    ]);
  });
});
