/**
 * What each kind of server provides: how it is started, asked and probed, and how clients reach it.
 * Each kind has a folder here.
 */

import type { Open } from '../model/open-together.ts';
import type { Millis } from '../model/time.ts';
import type { Address, Endpoint, LockServers, NodeRole } from '../model/topology.ts';
import type { Cluster, Node } from './cluster.ts';
import type { Link } from './links/links.ts';
import type { ImageRecipe } from './runtime/docker/build-images.ts';
import type { ClusterPlan, NodePlan } from './runtime/plan.ts';
import type { Program } from './runtime/programs.ts';
import type { Runtime } from './runtime/runtime.ts';
import type { Probe, Server, Succession } from './server.ts';

/** What a kind needs to start its servers. */
export interface StartContext {
  readonly runtime: Runtime;
  readonly plan: ClusterPlan;
  readonly links: readonly Link[];
  readonly signal: AbortSignal;
  /** The nodes with these roles, in the plan's order. */
  withRole(...roles: readonly NodeRole[]): Node[];
  /**
   * Starts these nodes, and resolves when each answers.
   * @throws InfrastructureError with the last log line of one that does not
   */
  start(nodes: readonly NodePlan[], limit?: Millis): Promise<void>;
}

/** The servers of one kind, once they are ready. */
export interface ReadyServers {
  /** Undefined if they cannot be asked. */
  readonly version?: string;
  readonly succession?: Succession;
  readonly setup?: Cluster['setup'];
  /** What a lock needs besides the nodes' addresses, if it uses these links. */
  lockServers?(links: readonly Link[]): Partial<LockServers>;
}

/** The addresses for a custom lock, through the links of one contender. */
export interface ClientAddresses {
  /** All servers that store keys. */
  readonly nodes: readonly string[];
  /** The only server, or a relay to the primary. */
  readonly url: string;
  readonly sentinels: readonly Address[];
  readonly group?: string;
  /** The same as environment variables, with common names. */
  readonly variables: Readonly<Record<string, string>>;
  /** The contents of configuration files, each by the variable that must have its path. */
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
  /** A lock lasts as long as its owner's session, so its end is not known in advance. */
  readonly sessions?: true;
  /** Clients consider a server silent if it does not answer within this time. */
  readonly answerLimit: Millis;
  /** A question for the user: why the preflight may not see the lock. */
  readonly unseenHint?: string;
  /** Its locks are mostly elections, whose leaders do not release. */
  readonly hasElections?: true;
  /** The key for a lock's name, if the key determines the server. */
  readonly keyName?: (key: string) => string;
  /**
   * `open`: registers relays and connections, which close with the contender. `onDiscovery`: the
   * client asks a sentinel itself.
   */
  addresses(servers: LockServers, open: Open, onDiscovery?: () => void): Promise<ClientAddresses>;
}

/** What is enough for servers that run already. */
export interface ConnectedKind {
  readonly roles: readonly NodeRole[];
  /** `isExternal`: it is a server of the user. */
  connect(name: string, endpoint: Endpoint, isExternal?: boolean): Server;
  /** Connects a probe. `server` is asked whether its commands have arrived. */
  probe(name: string, endpoint: Endpoint, server: Server): Probe;
  /** Absent if custom locks are not supported. */
  readonly clients?: ClientSupport;
}

/** A kind whose servers can be started. */
export interface StartedKind extends ConnectedKind {
  /** Also the name of its version in a result. */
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

/** A kind that this package can start by itself. */
export interface ServerKind extends StartedKind {
  /** How `images build` makes its image from this machine's program. */
  readonly image: ImageRecipe;
}
