/**
 * The topologies that a lock can be tested on, and the types for addressing their servers. The
 * tables here merge the layouts that the kinds of server declare.
 */

import { LAYOUTS } from '../servers/layouts.ts';
import type { Ability, Arrangement, FailoverErrorText, NodeRoleDefinition } from './layout.ts';

export type { Ability, Arrangement, QuorumRule } from './layout.ts';

/** The keys of every member of a union. `keyof` alone would give only the shared ones. */
type KeyOfAny<T> = T extends unknown ? keyof T : never;

/** What a server does, as its `redlock-chaos.role` label in docker-compose.yml says. */
export type NodeRole = KeyOfAny<(typeof LAYOUTS)[number]['roles']>;
const NODE_ROLE_DEFINITIONS: Readonly<Record<NodeRole, NodeRoleDefinition>> = Object.assign(
  {},
  ...LAYOUTS.map(({ roles }) => roles),
);
export const NODE_ROLES = Object.keys(NODE_ROLE_DEFINITIONS) as NodeRole[];
export const roleDefinition = (role: NodeRole): NodeRoleDefinition => NODE_ROLE_DEFINITIONS[role];

export const KEY_STORING_ROLES: readonly NodeRole[] = NODE_ROLES.filter(
  (role) => roleDefinition(role).storesKeys,
);

/** The sentinels of `--on sentinel`, in the order of `REDIS_SENTINELS`, in which most clients try them. */
export const SENTINEL_NAMES = ['sentinel-1', 'sentinel-2', 'sentinel-3'] as const;
/** Their name for the primary and its replicas, as in our docker-compose.yml. */
export const SENTINEL_GROUP = 'locks';

/**
 * The name of an arrangement of servers, such as `sentinel` or `etcd-single`. `other`: the user's
 * servers, of any kind.
 */
export type TopologyKind = KeyOfAny<(typeof LAYOUTS)[number]['arrangements']>;
export const ARRANGEMENTS: Readonly<Record<TopologyKind, Arrangement<NodeRole>>> = Object.assign(
  {},
  ...LAYOUTS.map(({ arrangements }) => arrangements),
);
/** The topologies that the failing server of a run can have. */
export const FAILING_TOPOLOGIES = Object.keys(ARRANGEMENTS) as readonly TopologyKind[];
/** The topologies on which a whole run can play. */
export const TOPOLOGY_KINDS: readonly TopologyKind[] = FAILING_TOPOLOGIES.filter(
  (kind) => !ARRANGEMENTS[kind].isOnlyForFailover,
);

/** Undefined for a topology that this version does not know, which a history may name. */
export const arrangementOf = (topology: string): Arrangement | undefined =>
  Object.hasOwn(ARRANGEMENTS, topology) ? ARRANGEMENTS[topology as TopologyKind] : undefined;

export const canRestartLoseWrites = (topology: string): boolean => {
  const loss = arrangementOf(topology)?.restartLoses;
  return loss === 'memory' || loss === 'unknown';
};

/** Those of all kinds of server, since the user's own servers may be of any kind. */
export const FAILOVER_ERRORS: readonly FailoverErrorText[] = LAYOUTS.flatMap(
  ({ failoverErrors = [] }) => failoverErrors,
);

export const hasAbility = (topology: TopologyKind, ability: Ability): boolean =>
  ARRANGEMENTS[topology].abilities.includes(ability);

/** Whether a lock for one arrangement can usually be tried on the other. */
export const isSameKindOfServer = (a: TopologyKind, b: TopologyKind): boolean =>
  (hasAbility(a, 'redis') && hasAbility(b, 'redis')) ||
  LAYOUTS.some(({ arrangements }) => a in arrangements && b in arrangements);

export interface Address {
  readonly host: string;
  readonly port: number;
}

/**
 * Credentials for a server, named as in ioredis. They are sent to contenders only over IPC, and
 * never written to a file, log, message or process argument.
 */
export interface Credentials {
  readonly username?: string;
  readonly password?: string;
  readonly db?: number;
  /**
   * The name in the server's certificate. It must be given, since the client connects to the
   * address of a proxy.
   */
  readonly tls?: { readonly servername: string };
}

export type Endpoint = Address & Credentials;

/** The servers that the test can recognise among the user's own. */
export const PRODUCTS = ['redis', 'postgresql', 'mysql', 'mongodb'] as const;
export type Product = (typeof PRODUCTS)[number];
export const PRODUCT_NAMES: Readonly<Record<Product, string>> = {
  redis: 'Redis',
  postgresql: 'PostgreSQL',
  mysql: 'MySQL',
  mongodb: 'MongoDB',
};

/** The topology in which a lone server of a product has a replica. Its first role is the primary. */
export const PAIR_OF_PRODUCT: Readonly<Partial<Record<Product, TopologyKind>>> = {
  redis: 'managed',
  postgresql: 'postgresql',
  mysql: 'mysql-pair',
};

/** The product behind a value of `--on`. Undefined for any other kind of server, such as etcd. */
export const productOfOn = (on: string | undefined): Product | undefined =>
  arrangementOf(on ?? '')?.abilities.includes('redis')
    ? 'redis'
    : PRODUCTS.find((product) => on?.startsWith(product));

/** What a compose file or a start command tells about a server, if the test knows its protocol. */
export interface KnownServer extends Pick<Credentials, 'username' | 'password'> {
  readonly product: Product;
  /** Set if `--on` or `--data` has named it. */
  readonly isBuiltIn?: true;
  /** The database that the application uses. Absent if the file does not say. */
  readonly database?: string;
}

/** The name of a topology in reports. An unknown kind is returned unchanged. */
export const topologyInWords = (kind: string): string => arrangementOf(kind)?.words ?? kind;

/** The two nodes of a server with a provider, by the roles in which they have started. */
export interface ServerPair {
  readonly primary: string;
  readonly replica: string;
  /** The server that knows which of them is the primary now. */
  readonly addressRecord: Address;
}

/** The servers as a lock sees them, through its contender's own links. */
export interface LockServers {
  /**
   * The servers that store keys, each with the address of the contender's link. `unproxied` reaches
   * the link without the proxy, and is for queries that are not the lock's.
   */
  readonly nodes: readonly {
    readonly name: string;
    readonly address: Endpoint;
    readonly unproxied?: Endpoint;
  }[];
  /** The servers whose product is known, by name. */
  readonly known?: Readonly<Record<string, KnownServer>>;
  /** The sentinels, each through the contender's link. Empty without Sentinel. */
  readonly sentinels: readonly Address[];
  /** The same links without the proxy, for the test's own questions. */
  readonly unproxiedSentinels?: readonly Address[];
  /** The ports by which sentinels know each other, in the same order. */
  readonly sentinelPorts?: readonly number[];
  /** The name Sentinel knows the primary's group by. */
  readonly group?: string;
  /** Maps each `host:port` that Sentinel reports to the address of its link (ioredis' natMap). */
  readonly natMap: Readonly<Record<string, Address>>;
  /** With a provider: the server that knows to which of `nodes` the one address leads. */
  readonly addressRecord?: Address;
  /** The servers that have a provider. */
  readonly pairs?: readonly ServerPair[];
  /** These addresses refuse connections while their servers are dead, and forwarders must too. */
  readonly refusesWhileDead?: true;
  /** The server of `--data`. */
  readonly data?: Address;
  /** Takes the place of `data` in a run in which that server fails over. */
  readonly replicatedData?: { readonly on: TopologyKind; readonly servers: LockServers };
  readonly announced?: readonly AnnouncedAddress[];
}

/** Gives the replicated servers of `--data` other addresses. The result is to be spread. */
export const mapReplicatedData = (
  { replicatedData }: LockServers,
  change: (servers: LockServers) => LockServers,
): Pick<LockServers, 'replicatedData'> =>
  replicatedData
    ? { replicatedData: { ...replicatedData, servers: change(replicatedData.servers) } }
    : {};

/**
 * The address by which a server in the user's compose file knows itself, and the link that a client
 * must reach when it dials that.
 */
export interface AnnouncedAddress {
  readonly node: string;
  readonly hostNames: readonly string[];
  readonly port: number;
  readonly link: Address;
}

/**
 * The lone server of the same kind, such as `etcd-0`, if this node is a member of a cluster in
 * which any member serves any query. A client chooses among those members as it likes, so what was
 * learned about its queries on the lone server applies to each of them.
 */
export const loneServerFor = (topology: string, node: string): string | undefined =>
  arrangementOf(topology)?.failover?.servedBy === 'any-server' && node.startsWith(`${topology}-`)
    ? `${topology}-0`
    : undefined;

/**
 * This topology, followed by the single server of the same kind if there is one. For example, code
 * that runs on `zookeeper` also runs on `zookeeper-single`.
 */
export const topologiesLike = (topology: TopologyKind): TopologyKind[] => [
  topology,
  ...TOPOLOGY_KINDS.filter((kind) => kind === `${topology}-single`),
];
