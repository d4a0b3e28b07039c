/** How the data check stalls each product, and how it reads what that has stored. */
import type { Open } from '../../src/model/open-together.ts';
import type { Endpoint, LockServers } from '../../src/model/topology.ts';
import type { Cluster } from '../../src/servers/cluster.ts';
import { PostgresConnection } from '../../src/servers/kinds/postgresql/connection.ts';
import { RedisConnection } from '../../src/servers/kinds/redis/connection.ts';
import type { Stock } from './harms.ts';
import { SlowReplies } from './slow-replies.ts';
import { CREATE_TABLES } from './tables.ts';

/** The way of one process to its servers, on which its writes can be made to wait. */
export interface Route {
  readonly servers: LockServers;
  stall(): Promise<void>;
  resume(): Promise<void>;
}

interface Store {
  openRoute(): Promise<Route>;
  stock(): Promise<Stock>;
}

const CONTENDER = 'c1';

const addressOf = (cluster: Cluster, node: string): Endpoint => {
  const address = cluster.addresses.get(node);
  if (!address) throw new Error(`the server ${node} has no address`);
  return address;
};

const openRedis = async (cluster: Cluster, open: Open): Promise<Store> => {
  const connections = cluster
    .withRole('independent', 'primary', 'shard', 'other-shard')
    .map(({ name }) => open(new RedisConnection(name, addressOf(cluster, name))));
  // On Cluster, every node but the key's primary answers with a redirection.
  const counter = () => Promise.any(connections.map((redis) => redis.call('GET', 'orders')));
  return {
    async openRoute() {
      const replies = open(new SlowReplies());
      return {
        servers: await replies.inFrontOf(cluster.serversFor(CONTENDER)),
        stall: async () => replies.hold(),
        resume: async () => replies.release(),
      };
    },
    stock: async () => ({ stored: Number(await counter()) }),
  };
};

/**
 * A lock makes the first write of each transaction wait in the server, as a migration would. That
 * write still runs if its client has given it up, whereas the second one is never sent. So a later
 * COMMIT on the same connection leaves an order without a payment.
 */
const openPostgresql = async (cluster: Cluster, open: Open): Promise<Store> => {
  const name = 'postgres-1';
  const database = open(new PostgresConnection(name, addressOf(cluster, name)));
  const run = async (...statements: readonly string[]): Promise<void> => {
    for (const statement of statements) await database.call(statement);
  };
  const count = async (table: string) =>
    Number(await database.value(`SELECT count(*) FROM ${table}`));
  await run(...CREATE_TABLES);
  return {
    openRoute: async () => ({
      servers: cluster.serversFor(CONTENDER),
      stall: () => run('BEGIN', 'LOCK TABLE orders'),
      resume: () => run('COMMIT'),
    }),
    async stock() {
      const stored = await count('payments');
      return { stored, halves: (await count('orders')) - stored };
    },
  };
};

export const STORES = { redis: openRedis, postgresql: openPostgresql };
