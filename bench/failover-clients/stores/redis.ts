/** Redis in the checks of harm. A relay holds its replies back. */
import type { Open } from '../../../src/model/open-together.ts';
import type { TopologyKind } from '../../../src/model/topology.ts';
import type { Cluster } from '../../../src/servers/cluster.ts';
import { RedisConnection } from '../../../src/servers/kinds/redis/connection.ts';
import { SlowReplies } from './slow-replies.ts';
import { addressOf, CONTENDER, type Store, variablesFor } from './store.ts';

const OWN = { user: 'shop', password: 'scratch', database: 3 };

export const openRedis = async (cluster: Cluster, on: TopologyKind, open: Open): Promise<Store> => {
  const connections = cluster
    .withRole('independent', 'primary', 'shard', 'other-shard')
    .map(({ name }) => open(new RedisConnection(name, addressOf(cluster, name))));
  // On Cluster, every node but the key's primary answers with a redirection.
  const call = (command: string, ...words: (string | number)[]) =>
    Promise.any(connections.map((redis) => redis.call(command, ...words)));
  return {
    async openRoute() {
      const replies = open(new SlowReplies());
      const servers = await replies.inFrontOf(cluster.serversFor(CONTENDER));
      return {
        variables: await variablesFor(on, servers, open),
        stall: async () => replies.hold(),
        resume: async () => replies.release(),
        delayBy: async (delay) => replies.delayBy(delay),
        dropped: () => replies.dropped,
      };
    },
    stock: async () => ({ stored: Number(await call('GET', 'orders')) }),
    async ownUrls({ REDIS_URL = '' }) {
      await call('ACL', 'SETUSER', OWN.user, 'on', `>${OWN.password}`, '~*', '&*', '+@all');
      await call('SELECT', OWN.database);
      const { host } = new URL(REDIS_URL);
      return { REDIS_URL: `redis://${OWN.user}:${OWN.password}@${host}/${OWN.database}` };
    },
    seesOwnOptions: async () =>
      new RegExp(` db=${OWN.database} .* user=${OWN.user} `).test(
        String(await call('CLIENT', 'LIST')),
      ),
    async publish() {
      await call('PUBLISH', 'events', 'paid');
    },
    block: async () => async () => {
      await call('RPUSH', 'inbox', 'paid');
    },
  };
};
