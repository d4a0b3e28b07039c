/** Finds the servers of a run that may have data of the application, and gives each its store. */

import { DATA_NODE } from '../model/data.ts';
import {
  type Address,
  hasAbility,
  type KnownServer,
  type LockServers,
  type TopologyKind,
} from '../model/topology.ts';
import { type Host, urlOf } from '../servers/addresses.ts';
import { postgresStore } from '../servers/kinds/postgresql/store.ts';
import { type RedisStore, redisStore } from '../servers/kinds/redis/store.ts';
import type { ProductStore } from '../servers/product.ts';
import { STORE_PRODUCTS } from '../servers/products.ts';
import type { RowStore, SqlStore } from '../servers/store.ts';
import type { Shell } from './shell.ts';

export const POSTGRESQL = 'postgresql';

export type ServerAccess = Pick<Shell, 'variables' | 'servers' | 'primaries'>;

export interface DataServer<Kind = ProductStore | undefined> {
  readonly name: string;
  /** Its primary and its replica, if they share the store. */
  readonly nodes?: readonly string[];
  /** For a Redis that has or is a replica: the name of the server that was the first primary. */
  readonly firstPrimary?: string;
  /** Undefined if the test has no client for this server. */
  readonly store: Kind;
}

export const isRedis = (server: DataServer): server is DataServer<RedisStore> =>
  server.store?.holds === 'keys';

export const hasRows = (server: DataServer): server is DataServer<RowStore> =>
  server.store !== undefined && !isRedis(server);

export const isSql = (server: DataServer): server is DataServer<SqlStore> =>
  server.store?.holds === 'tables';

/**
 * Finds the kind of a server and its credentials in the values of the program's variables. Only a
 * URL with the server's address counts, so no database outside the test is ever touched.
 */
const storeAt = (
  address: Address,
  variables: readonly string[],
  hasStandby = false,
): DataServer['store'] => {
  const isThisServer = ({ name, port }: Host): boolean =>
    port === address.port && [address.host, 'localhost', '127.0.0.1'].includes(name);
  const url = variables
    .flatMap((value) => value.split(/,(?=[\w+]+:\/\/)/))
    .flatMap((text) => urlOf(text) ?? [])
    // R2DBC has its login elsewhere, and Celery's results need not be in the main database.
    .filter(({ wrapper }) => wrapper === '' || wrapper === 'jdbc:')
    .find(({ product, hosts }) => product && hosts.some(isThisServer));
  if (!url?.product) return undefined;
  const { product, username, password, database = username ?? '' } = url;
  const { host, port } = address;
  const endpoint = { host, port, ...(username && { username }), ...(password && { password }) };
  return STORE_PRODUCTS[product].openStore(endpoint, database, hasStandby);
};

/** The store of a server that was recognised by its command, or in the user's compose file. */
const storeOfKnown = (
  { host, port }: Address,
  { product, database, isBuiltIn: _, ...login }: KnownServer,
  hasStandby: boolean,
): ProductStore =>
  STORE_PRODUCTS[product].openStore({ host, port, ...login }, database, hasStandby);

const ourRedisServers = ({ nodes }: Pick<LockServers, 'nodes'>): DataServer[] =>
  nodes.map(({ name, address }) => ({ name, store: redisStore(address) }));

/**
 * Whether all Redis servers have the same keys, so that saved keys can be restored on whichever has
 * become the primary. Each shard of a Redis Cluster has other keys.
 */
export const isReplicaSet = (topology: TopologyKind | undefined): boolean =>
  topology === 'managed' || topology === 'sentinel';

/** Marks a primary and its replicas, which come after it. */
const asReplicaSet = (servers: DataServer[], on: TopologyKind): DataServer[] => {
  const [{ name: firstPrimary = '' } = {}] = servers;
  return isReplicaSet(on) ? servers.map((server) => ({ ...server, firstPrimary })) : servers;
};

/**
 * The servers that may have data of the application. `nodes` are the lock's servers, and `data` is
 * the separate database of `--data`, if there is one. `on` is the kind of the lock's servers, or
 * `other` for the user's own.
 */
export const dataServersOf = (
  {
    variables,
    primaries,
    servers: { nodes, data, replicatedData, known = {}, pairs = [] },
  }: ServerAccess,
  on: TopologyKind,
): DataServer[] => {
  const values = Object.values(variables);
  const serverAt = (name: string, address: Address, members: string[] = [name]): DataServer => {
    const hasStandby = members.length > 1;
    const ofFile = known[members[0] as string];
    const store =
      storeAt(address, values, hasStandby) ?? (ofFile && storeOfKnown(address, ofFile, hasStandby));
    return { name, store, ...(hasStandby && { nodes: members }) };
  };
  // A database with a replica gets one store, which follows its primary.
  const databasePairs = pairs.filter(({ primary }) => known[primary]?.product !== 'redis');
  const usersServer = ({ name, address }: LockServers['nodes'][number]): DataServer[] => {
    const pair = databasePairs.find(({ primary, replica }) => [primary, replica].includes(name));
    if (!pair) {
      const ofRedis = pairs.find(({ primary, replica }) => [primary, replica].includes(name));
      return [{ ...serverAt(name, address), ...(ofRedis && { firstPrimary: ofRedis.primary }) }];
    }
    const ofPrimary = primaries?.[name];
    return ofPrimary ? [serverAt(name, ofPrimary, [pair.primary, pair.replica])] : [];
  };
  const dataNodes = replicatedData?.servers.nodes.map(({ name }) => name);
  const atDataAddress = data ? [serverAt(DATA_NODE, data, dataNodes)] : [];
  // The store of a Redis stays with one server, so its replica needs another. The first keeps the
  // name under which runs without a replica have saved its data.
  const ofDataOption =
    replicatedData && hasAbility(replicatedData.on, 'redis')
      ? asReplicaSet(
          ourRedisServers(replicatedData.servers).map((server, index) =>
            index === 0 ? { ...server, name: DATA_NODE } : server,
          ),
          replicatedData.on,
        )
      : atDataAddress;
  if (on.startsWith('postgresql')) {
    // Our PostgreSQL gets one store, since clients reach its primary and its standby through one
    // address.
    const address = { host: variables['PGHOST'] ?? '', port: Number(variables['PGPORT']) };
    const store = postgresStore({
      endpoint: address,
      database: 'postgres',
      hasStandby: hasAbility(on, 'succession'),
    });
    return [{ name: POSTGRESQL, store }, ...ofDataOption];
  }
  // With `--data`, a server such as our etcd is taken to hold only locks. Redis and the user's own
  // servers may still have data.
  const isOnRedis = hasAbility(on, 'redis');
  if (data && on !== 'other' && !isOnRedis) return ofDataOption;
  const lockServers = isOnRedis
    ? asReplicaSet(ourRedisServers({ nodes }), on)
    : nodes.flatMap(usersServer);
  return [...ofDataOption, ...lockServers];
};
