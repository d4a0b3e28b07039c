/**
 * Registers Redis Cluster as a kind of server. Each master of the cluster stores a part of the
 * keys. Faults aim at the shards that the application uses.
 */
import { UsageError } from '../../../model/errors.ts';
import type { Address } from '../../../model/topology.ts';
import type { ClientSupport, ServerKind } from '../../kind.ts';
import { forwarderTo } from '../../refusing-forwarder.ts';
import { connectAuthenticated } from '../redis/clients/authenticated-connection.ts';
import { addressTranslator } from '../redis/clients/translate.ts';
import { redis } from '../redis/kind.ts';
import { takesWrite } from '../redis/takes-write.ts';
import { ClusterServer } from './server.ts';
import { startRedisCluster } from './start.ts';

/**
 * The addresses for clients of Redis Cluster. Clients must use links, but the nodes announce their
 * real addresses in redirections and slot maps. So each node gets a forwarder, which rewrites those
 * addresses to the forwarders' own.
 */
const clusterClients: ClientSupport = {
  defaultAddress: 'localhost:6379',
  variable: 'REDIS_URLS',
  leaseStep: 1,
  answerLimit: 300,
  // Only the hash tag in braces determines a key's server. With it, all keys that a lock derives
  // from `LOCK_KEY` share a slot, as a script requires.
  keyName: (key) => `{lock}:${key}`,
  /** `natMap` has the address of each node's link, by the address that the node announces. */
  async addresses(servers, open) {
    // The address of each node's forwarder, by the `host:port` that the node announces.
    const forwarders = new Map<string, Address>();
    const rewriteReplies = addressTranslator((host, port) => forwarders.get(`${host}:${port}`));
    for (const [announced, address] of Object.entries(servers.natMap)) {
      const forwarder = open(
        forwarderTo(servers, {
          target: async () => address,
          connect: async () => connectAuthenticated(address),
          answers: rewriteReplies,
        }),
      );
      forwarders.set(announced, await forwarder.listening());
    }
    const nodes = [...forwarders.values()].map(({ host, port }) => `redis://${host}:${port}`);
    const [url] = nodes;
    if (url === undefined) throw new UsageError('there is no server for this lock');
    return { nodes, url, sentinels: [], variables: { REDIS_URL: url, REDIS_URLS: nodes.join() } };
  },
};

export const redisCluster: ServerKind = {
  name: 'redis',
  roles: ['shard', 'shard-replica', 'other-shard'],
  image: redis.image,
  connect: (name, endpoint) => new ClusterServer(name, endpoint),
  probe: redis.probe,
  takesWrite,
  clients: clusterClients,
  start: startRedisCluster,
};
