/**
 * The interfaces that each kind of server implements in its folder under `kinds/`: how its servers
 * are started and inspected, and how clients reach them.
 */

import type { Open } from '../model/open-together.ts';
import type { Millis } from '../model/time.ts';
import type { Address, Endpoint, LockServers, NodeRole, ServerPair } from '../model/topology.ts';
import type { Cluster, Node, Shard } from './cluster.ts';
import type { ClientLink, Link } from './links/links.ts';
import type { ImageRecipe } from './runtime/docker/build-images.ts';
import type { ClusterPlan, NodePlan } from './runtime/plan.ts';
import type { Program } from './runtime/programs.ts';
import type { Runtime } from './runtime/runtime.ts';
import type { Probe, Server, Succession } from './server.ts';

export interface StartContext {
  readonly runtime: Runtime;
  readonly plan: ClusterPlan;
  readonly links: readonly Link[];
  /** How long the user's setup of these servers may take. */
  readonly setupLimit: Millis;
  /** Shows the user what the start is waiting for. */
  readonly doing: ((text: string) => void) | undefined;
  readonly signal: AbortSignal;
  /** The nodes with these roles, in the plan's order. */
  withRole(...roles: readonly NodeRole[]): Node[];
  /**
   * Starts these nodes, and resolves when each answers.
   * @throws InfrastructureError with the last log line of one that does not
   */
  start(nodes: readonly NodePlan[], limit?: Millis): Promise<void>;
  /** Points a forward of the plan to another `host:port`, which opens it, or closes its connections. */
  redirectForward(name: string, upstream: string): Promise<void>;
}

export interface ReadyServers {
  /** The version that the servers report. Undefined if they cannot be asked. */
  readonly version?: string;
  /** Finds and replaces the primary or leader. Undefined if the servers have no failover. */
  readonly succession?: Succession;
  /** Set if the succession is a provider. */
  readonly pair?: ServerPair;
  /** Begins to replace failed servers, if they cannot do that themselves. It ends with the cluster. */
  supervise?(): Disposable;
  /** Only for Redis Cluster, where each shard has its own succession. */
  readonly shards?: readonly Shard[];
  /** Prepares the servers again after they have lost their data. */
  readonly setup?: Cluster['setup'];
  /** What a client of these links needs besides the nodes' addresses, such as the sentinels. */
  lockServers?(links: readonly ClientLink[]): Partial<LockServers>;
}

/** The addresses for a custom lock, through the links of one contender. */
export interface ClientAddresses {
  /** The URLs of all servers that store keys. */
  readonly nodes: readonly string[];
  /** The URL of the only server, or of a forwarder that leads to the current primary. */
  readonly url: string;
  /** The server of `--data`, or a forwarder that leads to its current primary. */
  readonly data?: Address;
  /** For each of the user's servers with a replica, by name: the forwarder to its primary. */
  readonly primaries?: Readonly<Record<string, Address>>;
  readonly sentinels: readonly Address[];
  /** The name by which the sentinels know the primary and its replicas. */
  readonly group?: string;
  /** The same addresses as environment variables with conventional names, such as `REDIS_URL`. */
  readonly variables: Readonly<Record<string, string>>;
  /** The contents of configuration files, by the environment variable that must hold each path. */
  readonly files?: Readonly<Record<string, string>>;
}

/** How clients of custom locks behave with one kind of server. */
export interface ClientSupport {
  /** The address that clients use if none is configured. */
  readonly defaultAddress: string;
  /** The environment variable with the address of our servers. */
  readonly variable: string;
  /** Leases are multiples of this, and the server rounds the remaining time down to it. */
  readonly leaseStep: Millis;
  /**
   * True if a lock lasts as long as its owner's session, so that its end is not known in advance.
   */
  readonly sessions?: true;
  /** Clients consider a server silent if it does not answer within this time. */
  readonly answerLimit: Millis;
  /** True if locks on this kind are mostly leader elections, whose winners do not release. */
  readonly hasElections?: true;
  /** Turns a lock's name into its key. Only for kinds where the key determines the server. */
  readonly keyName?: (key: string) => string;
  /**
   * Builds the addresses for one contender. `open` registers forwarders and connections, so that
   * they close with the contender. `onDiscovery` is called when the client asks a sentinel itself.
   */
  addresses(servers: LockServers, open: Open, onDiscovery?: () => void): Promise<ClientAddresses>;
}

/** The part of a kind that connects to servers that are already running. */
export interface ConnectedKind {
  readonly roles: readonly NodeRole[];
  /** Opens the admin link. */
  connect(name: string, endpoint: Endpoint, isExternal?: boolean): Server;
  /**
   * Opens a probe over the link at `endpoint`. The probe asks the admin link, `server`, whether its
   * queries have arrived.
   */
  probe(name: string, endpoint: Endpoint, server: Server): Probe;
  /** Writes a short-lived key over a new connection, and resolves with whether that worked. */
  takesWrite?(name: string, endpoint: Endpoint): Promise<boolean>;
  /** Absent if custom locks are not supported. */
  readonly clients?: ClientSupport;
}

/** A kind whose servers a run can start, possibly with a command that the user supplies. */
export interface StartedKind extends ConnectedKind {
  /** The kind's name. A run's result lists the servers' version under it. */
  readonly name: string;
  /**
   * Checks the programs for these roles before anything starts.
   * @throws InfrastructureError if one is missing or too old
   */
  check?(
    roles: readonly NodeRole[],
    program: (name: string, role: NodeRole) => Promise<Program>,
  ): Promise<void>;
  /** Starts the servers of this kind in the right order, and resolves when they are ready. */
  start(context: StartContext): Promise<ReadyServers>;
}

/** A kind that this package can start without a command from the user. */
export interface ServerKind extends StartedKind {
  /** How `images build` makes its image from this machine's program. */
  readonly image: ImageRecipe;
}
