/**
 * The servers of the user's application, as a list. This file decodes `--on`, `--data`, `--stack`
 * and `--server`, so that the planners of failovers need not ask which option has named a server.
 */

import { DATA_NODE, isDataApart } from '../model/data.ts';
import type { FailoverCase } from '../model/failovers.ts';
import {
  ARRANGEMENTS,
  PAIR_OF_PRODUCT,
  PRODUCTS,
  type Product,
  productOfOn,
  type TopologyKind,
} from '../model/topology.ts';
import { serverNamesOf, type UsersServers } from './users-servers.ts';

/** Who starts a server: the test from its own compose file, the user's file or command, or nobody. */
type Origin = 'ours' | Exclude<UsersServers['kind'], 'database'>;

export interface AppServer {
  readonly name: string;
  /** Undefined for any other kind of server, such as etcd, and if only its traffic will tell. */
  readonly product: Product | undefined;
  readonly origin: Origin;
  /** Its nodes in a run in which it need not fail over. `other` is one node, of any kind. */
  readonly topology: TopologyKind;
  /** Its nodes in a run in which it fails over. Undefined if it cannot. */
  readonly failingTopology: TopologyKind | undefined;
  /** A step or a kind of failover that names no server means this one. */
  readonly isDefault: boolean;
  /** Why it cannot fail over, although its product can. */
  readonly whyNoReplica?: string;
  /** It is never restarted, and its clock is never moved. */
  readonly getsOnlyFailovers: boolean;
  /** The options show that it has the application's data, which no trial may destroy. */
  readonly storesData: boolean;
}

const loneServer = (name: string, product: Product | undefined, origin: Origin): AppServer => ({
  name,
  product,
  origin,
  topology: 'other',
  failingTopology: product && PAIR_OF_PRODUCT[product],
  isDefault: false,
  getsOnlyFailovers: name === DATA_NODE,
  storesData: false,
});

const productNamed = (name: string): Product | undefined => PRODUCTS.find((one) => one === name);

const originOf = (usersServers: UsersServers | undefined): Origin =>
  usersServers === undefined || usersServers.kind === 'database' ? 'ours' : usersServers.kind;

const usersOwn = (usersServers: UsersServers | undefined): AppServer[] => {
  const origin = originOf(usersServers);
  if (usersServers?.kind !== 'compose') {
    const productOf = origin === 'ours' ? productNamed : () => undefined;
    return serverNamesOf(usersServers).map((name) => loneServer(name, productOf(name), origin));
  }
  return usersServers.servers.map(({ name, product, whyNoReplica }) => ({
    ...loneServer(name, product, origin),
    ...(whyNoReplica !== undefined && { failingTopology: undefined, whyNoReplica }),
  }));
};

const LOCK_ON_SINGLE =
  'the test has run its scenarios on a single Redis; add --on managed to give that a replica';

const dataServerOf = (data: string, on: TopologyKind): AppServer => {
  const product = productNamed(data);
  const server = loneServer(DATA_NODE, product, product ? 'ours' : 'commands');
  return { ...server, storesData: isDataApart(data, on) };
};

/**
 * @param on is `other` if the user's servers are tested as they are
 * @param data the value of `--data`
 */
export const appServersOf = (
  on: TopologyKind,
  data: string | undefined,
  usersServers?: UsersServers,
): AppServer[] => {
  const own = usersOwn(usersServers);
  const beside = data === undefined ? [] : [dataServerOf(data, on)];
  if (on === 'other') {
    return [...own.map((server) => ({ ...server, isDefault: own.length === 1 })), ...beside];
  }
  const first: AppServer = {
    ...loneServer(on, productOfOn(on), originOf(usersServers)),
    topology: on,
    failingTopology: ARRANGEMENTS[on].failover && on,
    isDefault: true,
    storesData: !isDataApart(data, on),
    ...(usersServers?.kind === 'compose' &&
      on === 'single' && {
        whyNoReplica:
          own.find(({ product }) => product === 'redis')?.whyNoReplica ?? LOCK_ON_SINGLE,
      }),
  };
  // If the Redis of a stack is tested as one of ours, its database takes the place of `--data`.
  const database = own.length > 1 && own.find(({ product }) => product !== 'redis');
  if (!database || data !== undefined) return [first, ...beside];
  return [first, { ...database, name: DATA_NODE, getsOnlyFailovers: true }];
};

/** The server that a query to this node has reached, in a run in which none has got a replica. */
export const serverAt = (node: string, servers: readonly AppServer[]): AppServer =>
  servers.find(({ name }) => name === node) ?? (servers[0] as AppServer);

/** The server of `--data`, or an SQL database that has a replica only while it fails over. */
export const isDataServer = ({ getsOnlyFailovers, topology, product }: AppServer): boolean =>
  getsOnlyFailovers || (topology === 'other' && (product === 'mysql' || product === 'postgresql'));

/** What a story says about the server that fails over in it. */
export type FailingServer = Pick<FailoverCase, 'server' | 'failingTopology'>;

/** Undefined for a server that always has its replicas, and so needs no mention. */
export const mentionOf = (server: AppServer): FailingServer | undefined => {
  const { name, product, isDefault, topology, failingTopology = topology } = server;
  if (failingTopology === topology) return undefined;
  // Stored reports know the kinds of a stack's Redis by its name, even if it is the only server.
  return isDefault && product !== 'redis' ? { failingTopology } : { server: name, failingTopology };
};
