/**
 * With all links disabled, only admin links reach a node, also after the node was killed and
 * restarted.
 */
import { Redis } from 'ioredis';
import { describe, expect, it } from 'vitest';
import { until } from '../model/deadline.ts';
import { MODES, withCluster } from './cluster.fixture.ts';
import type { Cluster, Node } from './cluster.ts';
import { redisOf } from './kinds/redis/server.ts';

/**
 * Connections that bypass Toxiproxy: with all links disabled there must be none but the admin
 * links.
 */
const bypassing = async (cluster: Cluster): Promise<string[]> => {
  const ofNode = async (node: Node): Promise<string[]> => {
    const { name, role } = node;
    const redis = redisOf(node);
    const [list, own, info] = await Promise.all([
      redis.call('CLIENT', 'LIST'),
      redis.call('CLIENT', 'ID'),
      role === 'sentinel' ? '' : redis.info('replication'),
    ]);
    const foreign = String(list)
      .split('\n')
      .filter((line) => line !== '' && !line.startsWith(`id=${String(own)} `));
    // Sentinels connect to each other inside their network namespace, and a replica lists its
    // primary as a client.
    const inward = foreign.filter((line) => !/ flags=M /.test(line) && role !== 'sentinel');
    const linkUp = String(info).includes('master_link_status:up')
      ? [`${name}: its link to the primary is up`]
      : [];
    return [...inward.map((line) => `${name}: ${line}`), ...linkUp];
  };
  return (
    await Promise.all(
      [...cluster.nodes.values()].filter(({ role }) => role !== 'ledger').map(ofNode),
    )
  ).flat();
};

/** Clients for all servers and sentinels, over the contenders' links. */
const contenders = (cluster: Cluster): Redis[] => {
  const { nodes, sentinels, group, natMap } = cluster.serversFor('c1');
  const options = {
    retryStrategy: () => 50,
    enableOfflineQueue: false,
    disableClientInfo: true,
  } as const;
  const clients = [
    ...nodes.map(({ address }) => new Redis({ ...address, ...options })),
    new Redis({
      ...options,
      sentinels: [...sentinels],
      name: group ?? '',
      natMap: { ...natMap },
      updateSentinels: false,
      sentinelRetryStrategy: () => 50,
    }),
  ];
  for (const client of clients) client.on('error', () => {});
  return clients;
};

const allReady = (clients: readonly Redis[]): Promise<true> =>
  until(
    60_000,
    'clients connected',
    async () => clients.every(({ status }) => status === 'ready') || undefined,
  );
const settled = (cluster: Cluster, wanted: boolean): Promise<string[]> =>
  until(60_000, 'connections as expected', async () => {
    const found = await bypassing(cluster);
    return found.length > 0 === wanted ? found : undefined;
  });

describe.each(MODES)('links in %s mode', (mode) => {
  it('all lead through Toxiproxy, also after a node was restarted', async () => {
    await withCluster(
      mode,
      { topologies: ['independent', 'sentinel'], apart: [] },
      async (cluster) => {
        const clients = contenders(cluster);
        try {
          await allReady(clients);
          // with the links on there is traffic to be seen
          expect((await bypassing(cluster)).length).toBeGreaterThan(clients.length);
          await cluster.runtime.kill('redis-7');
          await cluster.runtime.start('redis-7');
          await cluster.node('redis-7').server.answered(60_000);
          await allReady(clients);
          await Promise.all(cluster.links.map((link) => link.disable()));
          expect(await settled(cluster, false)).toEqual([]);
          await Promise.all(cluster.links.map((link) => link.enable()));
          await allReady(clients);
        } finally {
          for (const client of clients) client.disconnect();
        }
      },
    );
  });

  it('reveal a connection that bypasses its proxy', async () => {
    await withCluster(mode, { topologies: ['sentinel'], apart: [] }, async (cluster) => {
      // The primary's own port, past the link on 6406.
      const primary = mode === 'local' ? cluster.runtime.address('nodes', 16406).host : '127.0.0.1';
      await redisOf(cluster.node('redis-7')).call('REPLICAOF', primary, '16406');
      await Promise.all(cluster.links.map((link) => link.disable()));
      const found = await settled(cluster, true);
      expect(
        found.some((line) => line.startsWith('redis-7: its link') || line.startsWith('redis-6:')),
      ).toBe(true);
    });
  });

  it('are separate for a replica in its own network namespace', async () => {
    await withCluster(mode, { topologies: ['sentinel'], apart: ['redis-7'] }, async (cluster) => {
      expect(cluster.links.map(({ name }) => name)).toContain('redis-7>redis-6');
      await cluster.links.find(({ name }) => name === 'redis-7>redis-6')?.disable();
      const down = async (name: string): Promise<boolean> =>
        String(await redisOf(cluster.node(name)).call('INFO', 'replication')).includes(
          'master_link_status:down',
        );
      await until(60_000, 'redis-7 cut off', async () => (await down('redis-7')) || undefined);
      expect(await down('redis-8')).toBe(false);
    });
  });
});
