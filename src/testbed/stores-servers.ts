/** Finds the servers of a run that may have data of the application, and gives each its store. */

import { unescape as unescapeText } from 'node:querystring';
import { DATA_NODE } from '../model/data.ts';
import {
  type Address,
  type Endpoint,
  hasAbility,
  type KnownServer,
  type TopologyKind,
} from '../model/topology.ts';
import { mysqlStore } from '../servers/kinds/mysql/store.ts';
import { postgresStore } from '../servers/kinds/postgresql/store.ts';
import { type RedisStore, redisStore } from '../servers/kinds/redis/store.ts';
import type { SqlStore } from '../servers/store.ts';
import type { Shell } from './shell.ts';

export const POSTGRESQL = 'postgresql';

export type ServerAccess = Pick<Shell, 'variables' | 'servers'>;

export interface DataServer {
  readonly name: string;
  /** Undefined if the test has no client for this server. */
  readonly store: RedisStore | SqlStore | undefined;
}

export interface SqlServer extends DataServer {
  readonly store: SqlStore;
}

export const isSql = (server: DataServer): server is SqlServer =>
  server.store !== undefined && 'read' in server.store;

export interface KeyServer extends DataServer {
  readonly store: RedisStore;
}

export const isRedis = (server: DataServer): server is KeyServer =>
  server.store !== undefined && !isSql(server);

/** Captures the kind and the rest of a URL such as `mysql+pymysql://app@host:3306/shop`. */
const URL_OF_STORE = /^(?:jdbc:)?(postgres|mysql|mariadb|redis)[\w+]*(:\/\/.+)/;

/** JDBC passes the credentials in the query of its URL. */
const endpointOf = ({ host, port }: Address, url: URL): Endpoint => {
  const username = unescapeText(url.username) || url.searchParams.get('user');
  const password = unescapeText(url.password) || url.searchParams.get('password');
  return { host, port, ...(username && { username }), ...(password && { password }) };
};

/**
 * Finds the kind of a server and its credentials in the values of the program's variables. Only a
 * URL with the server's address counts, so no database outside the test is ever touched.
 */
const storeAt = (address: Address, variables: readonly string[]): DataServer['store'] => {
  for (const text of variables.flatMap((value) => value.split(','))) {
    const [, kind, rest] = URL_OF_STORE.exec(text) ?? [];
    if (!kind || !URL.canParse(`db${rest}`)) continue;
    const url = new URL(`db${rest}`);
    const isThisServer =
      Number(url.port) === address.port &&
      [address.host, 'localhost', '127.0.0.1'].includes(url.hostname);
    if (!isThisServer) continue;
    const endpoint = endpointOf(address, url);
    if (kind === 'redis') return redisStore(endpoint);
    const database = unescapeText(url.pathname.slice(1)) || (endpoint.username ?? '');
    return kind === 'postgres'
      ? postgresStore({ endpoint, database, hasStandby: false })
      : mysqlStore(endpoint, database);
  }
  return undefined;
};

/** The store of a server that was recognised in the user's compose file. */
const storeOfKnown = (
  { host, port }: Address,
  { product, database, ...login }: KnownServer,
): RedisStore | SqlStore => {
  const endpoint = { host, port, ...login };
  if (product === 'redis') return redisStore(endpoint);
  return product === 'postgresql'
    ? postgresStore({ endpoint, database, hasStandby: false })
    : mysqlStore(endpoint, database);
};

/**
 * The servers that may have data of the application. `nodes` are the lock's servers, and `data` is
 * the separate database of `--data`, if there is one. `on` is the kind of the lock's servers, or
 * `other` for the user's own.
 */
export const dataServersOf = (
  { variables, servers: { nodes, data, known = {} } }: ServerAccess,
  on: TopologyKind,
): DataServer[] => {
  const values = Object.values(variables);
  const storeOf = (name: string, address: Address): DataServer['store'] =>
    storeAt(address, values) ?? (known[name] && storeOfKnown(address, known[name]));
  const ofDataOption = data ? [{ name: DATA_NODE, store: storeOf(DATA_NODE, data) }] : [];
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
  const lockServers = nodes.map(({ name, address }) => ({
    name,
    store: isOnRedis ? redisStore(address) : storeOf(name, address),
  }));
  return [...ofDataOption, ...lockServers];
};
