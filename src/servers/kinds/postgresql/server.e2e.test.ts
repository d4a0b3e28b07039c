/** PostgreSQL has many processes, each in its own session. Faults must reach them all. */
import { spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { connect } from 'node:net';
import { expect, it, vi } from 'vitest';
import type { Address } from '../../../model/topology.ts';
import { MODES, withCluster } from '../../cluster.fixture.ts';
import type { Link } from '../../links/links.ts';
import { findProgram } from '../../runtime/programs.ts';
import { PostgresClient } from './client.ts';
import { PostgresConnection } from './connection.ts';

const LIMIT = 30_000;

it.each(MODES)('is stopped and killed with all its processes, in %s mode', async (mode) => {
  await withCluster(mode, { topologies: ['postgresql-single'], apart: [] }, async (cluster) => {
    const { runtime } = cluster;
    await using other = new PostgresConnection(
      'another',
      cluster.addresses.get('postgres-1') as Address,
    );
    await other.answered(LIMIT);
    await runtime.pause('postgres-1', 'stop');
    expect(await other.answers()).toBe(false);
    await runtime.resume('postgres-1', 'stop');
    await other.answered(LIMIT);
    // A surviving process would keep the server from starting again.
    other.call('select pg_sleep(600)').catch(() => {});
    await runtime.kill('postgres-1');
    await runtime.start('postgres-1');
    await cluster.node('postgres-1').server.answered(LIMIT);
  });
});

it('leaves no connection of a client that was dropped while it was connecting', async () => {
  await withCluster('local', { topologies: ['postgresql-single'], apart: [] }, async (cluster) => {
    const link = cluster.links.find(({ to }) => to === 'postgres-1') as Link;
    await link.add({
      name: 'slow',
      direction: 'downstream',
      type: 'latency',
      attributes: { latency: 300, jitter: 0 },
    });
    await using client = new PostgresClient(link.address);
    const taking = client.query('select pg_advisory_lock(1)').catch(() => {});
    client.drop();
    await taking;
    await vi.waitFor(
      async () => expect(await cluster.node('postgres-1').server.connections?.()).toEqual([]),
      { timeout: 5_000 },
    );
  });
});

/**
 * Resolves to the kind of the first answer: `R` asks for a password or lets in, `E` is an error.
 */
const answerToStartup = async (
  { host, port }: Address,
  parameters: Readonly<Record<string, string>>,
): Promise<string> => {
  const socket = connect(port, host);
  const text = Buffer.from(`${Object.entries(parameters).flat().join('\0')}\0\0`);
  const head = Buffer.alloc(8);
  head.writeInt32BE(head.length + text.length);
  head.writeInt32BE(196_608, 4); // version 3.0 of the protocol
  socket.write(Buffer.concat([head, text]));
  const [answer] = (await once(socket, 'data')) as [Buffer];
  socket.destroy();
  return answer.toString('latin1', 0, 1);
};

it('lets in drivers for Java behind PgBouncer, which set `extra_float_digits` when they connect', async () => {
  await withCluster('local', { topologies: ['postgresql-pooled'], apart: [] }, async (cluster) => {
    const [pooler] = cluster.withRole('pooler');
    const address = cluster.addresses.get(pooler?.name ?? '') as Address;
    const user = { user: 'postgres', database: 'postgres' };
    expect(await answerToStartup(address, { ...user, extra_float_digits: '2' })).toBe('R');
    expect(await answerToStartup(address, { ...user, unheard_of: '2' })).toBe('E');
  });
});

it.each(MODES)(
  'lets clients own their database, but not run programs or read files, in %s mode',
  async (mode) => {
    await withCluster(
      mode,
      { topologies: ['postgresql', 'postgresql-pooled'], apart: [] },
      async (cluster) => {
        for (const { name, server } of cluster.withRole('database', 'pooler')) {
          const address = cluster.addresses.get(name) as Address;
          await using client = new PostgresClient(address);
          await client.query('create table orders (line text); create schema shop');
          await client.query('create database other');
          for (const statement of [
            "copy orders from program 'true'",
            "copy orders from 'PG_VERSION'",
            "select pg_read_file('PG_VERSION')",
            "select lo_import('PG_VERSION')",
            "alter system set archive_command = 'true'",
            'grant pg_execute_server_program to postgres',
          ]) {
            await expect(client.query(statement), statement).rejects.toMatchObject({
              code: '42501',
            });
          }
          expect(await server.cpuTime?.()).toBeGreaterThanOrEqual(0);
        }
        const primary = cluster.addresses.get('postgres-1') as Address;
        for (const user of ['bootstrap', 'standby']) {
          expect(await answerToStartup(primary, { user, database: 'postgres' })).toBe('E');
        }
        const pooler = cluster.addresses.get('pgbouncer') as Address;
        for (const user of ['postgres', 'pgbouncer']) {
          const url = `postgresql://${user}@${pooler.host}:${pooler.port}/pgbouncer`;
          expect(
            spawnSync(findProgram('psql'), [url, '--command', 'show config'], { encoding: 'utf8' })
              .stderr,
            user,
          ).toContain('FATAL');
        }
      },
    );
  },
);
