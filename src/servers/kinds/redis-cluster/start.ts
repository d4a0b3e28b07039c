/**
 * Starts the nodes of a Redis Cluster for a run, and waits until every slot is served and the
 * replica is in sync.
 */
import { until } from '../../../model/deadline.ts';
import type { Millis } from '../../../model/time.ts';
import type { ReadyServers, StartContext } from '../../kind.ts';
import { versionIn } from '../redis/version.ts';
import { clusterFailover } from './promotion.ts';
import type { ClusterServer } from './server.ts';
import { shardsOf } from './shards.ts';

/** A master waits for two seconds after its start before it answers. */
const READY_LIMIT: Millis = 30_000;

export const startRedisCluster = async ({
  plan,
  start,
  withRole,
  signal,
}: StartContext): Promise<ReadyServers> => {
  const shardNodes = withRole('shard', 'shard-replica');
  const servers = [...shardNodes, ...withRole('other-shard')].map(
    ({ name, server, runs }) => [name, server as ClusterServer, runs] as const,
  );
  const names = new Set(servers.map(([name]) => name));
  await start(plan.nodes.filter(({ name }) => names.has(name)));
  const ready = (server: ClusterServer) => async () => (await server.isReady()) || undefined;
  await Promise.all(
    servers.map(([name, server]) =>
      until(READY_LIMIT, `${name} being ready in its cluster`, ready(server), signal),
    ),
  );
  const members = new Map(
    await Promise.all(
      servers.map(
        async ([name, server, runs]) =>
          [name, { server, runs, ...(await server.membership()) }] as const,
      ),
    ),
  );
  const [first] = members.values();
  return {
    version: first ? versionIn(await first.server.info('server')) : 'unknown',
    succession: clusterFailover(members, new Set(shardNodes.map(({ name }) => name))),
    shards: shardsOf(plan.nodes).map((shard) => ({
      ...shard,
      succession: clusterFailover(members, new Set(shard.nodes)),
    })),
    /**
     * Clients find the master of a key themselves. `natMap` translates each address that a node
     * announces into that of its link.
     */
    lockServers(links) {
      const memberLinks = links.flatMap(({ to, address }) => {
        const member = members.get(to);
        return member ? [{ to, address, ...member }] : [];
      });
      return {
        nodes: memberLinks.map(({ to, address }) => ({ name: to, address })),
        natMap: Object.fromEntries(
          memberLinks.map(({ announced, address }) => [announced, address]),
        ),
      };
    },
  };
};
