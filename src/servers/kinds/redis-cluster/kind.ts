/**
 * Redis Cluster: masters that each store a part of the keys. The one with the lock has a replica.
 */
import { UsageError } from '../../../model/errors.ts';
import type { Address } from '../../../model/topology.ts';
import type { ClientSupport, ServerKind } from '../../kind.ts';
import { Relay } from '../../relay.ts';
import { connectAuthenticated } from '../redis/clients/authenticated-connection.ts';
import { addressTranslator } from '../redis/clients/translate.ts';
import { redis } from '../redis/kind.ts';
import { ClusterServer } from './server.ts';
import { startRedisCluster } from './start.ts';

/**
 * The addresses for clients of Redis Cluster. Relays translate redirections, so that these lead
 * through links too.
 */
const clusterClients: ClientSupport = {
  defaultAddress: 'localhost:6379',
  variable: 'REDIS_URLS',
  leaseStep: 1,
  answerLimit: 300,
  unseenHint: 'Or does it use another key than LOCK_KEY? The key determines the server.',
  // The hash tag in braces determines the server, on which the faults act.
  keyName: (key) => `{lock}:${key}`,
  async addresses({ natMap }, open) {
    const here = new Map<string, Address>();
    const answers = addressTranslator((host, port) => here.get(`${host}:${port}`));
    for (const [announced, address] of Object.entries(natMap)) {
      here.set(
        announced,
        await open(
          new Relay({ connect: async () => connectAuthenticated(address), answers }),
        ).listening(),
      );
    }
    const nodes = [...here.values()].map(({ host, port }) => `redis://${host}:${port}`);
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
  clients: clusterClients,
  start: startRedisCluster,
};
