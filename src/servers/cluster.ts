/** The interface of a running cluster, through which faults act. */

import type { ObservedKey } from '../model/stored/conductor-lines.ts';
import type { Millis } from '../model/time.ts';
import type { Address, Endpoint, LockServers, NodeRole } from '../model/topology.ts';
import type { ClientLink, Link } from './links/links.ts';
import type { Runtime, Setup } from './runtime/runtime.ts';
import type { Probe, Server, Succession } from './server.ts';

export interface Node {
  readonly name: string;
  readonly role: NodeRole;
  /** The admin link. */
  readonly server: Server;
  /** Whether its process runs. An external server counts as running, since we never stop it. */
  runs(): Promise<boolean>;
}

/** A primary of a Redis Cluster with its replica. */
export interface Shard {
  readonly nodes: readonly string[];
  readonly succession: Succession;
  hasKey(key: string): boolean;
}

export interface ServerVersion {
  /** Such as `PostgreSQL 18.6`. */
  readonly words: string;
  /** How to get another version, such as `set POSTGRES_IMAGE`. Only for a database that we start. */
  readonly remedy?: string | undefined;
}

export interface Cluster extends AsyncDisposable {
  readonly runtime: Runtime;
  readonly nodes: ReadonlyMap<string, Node>;
  /** The links in Toxiproxy, on which faults act. */
  readonly links: readonly Link[];
  /** The links of the contenders, including direct ones. */
  readonly clientLinks: readonly ClientLink[];
  /** The versions of all its parts by kind, with the ledger and Toxiproxy. */
  readonly versions: Readonly<Record<string, string>>;
  /** The versions of the servers under test. */
  readonly serverVersions: readonly ServerVersion[];
  /** Finds and replaces the primary or leader. Undefined if the servers have no failover. */
  readonly succession?: Succession;
  /**
   * On Redis Cluster, the shards of `lockNodes`, and `succession` is that of the first. Undefined on
   * other servers.
   */
  readonly shards?: readonly Shard[];
  /** Prepares the servers again after all have lost their data. Undefined if they need no setup. */
  setup?: Setup | undefined;
  readonly ledger: Address;
  /**
   * The direct address of each node. That of an external server may contain credentials, so it must
   * not be shown.
   */
  readonly addresses: ReadonlyMap<string, Endpoint>;
  /** The servers that may keep the lock's keys. */
  readonly lockNodes: readonly Node[];
  /**
   * The same cluster as the faults on one server see it: `lockNodes` and `succession` are those of
   * that server. It is this cluster for the default server, and for one without a replica.
   */
  server(name: string | undefined): Cluster;
  /** The names under which the proxy knows a server. */
  nodesOf(server: string): string[];
  /** @throws InfrastructureError if there is no node of that name */
  node(name: string): Node;
  withRole(...roles: readonly NodeRole[]): Node[];
  /**
   * The addresses for a contender: those of its own links if it has any, else of the shared ones.
   */
  serversFor(contender: string): LockServers;
  /**
   * The addresses (`host:port`) at which a client would reach this node past its link, and so
   * escape the network faults.
   */
  directAddresses(node: string): readonly string[];
  /**
   * Checks that the parts that no fault touches still work: every Toxiproxy, and the ledger.
   * @throws InfrastructureError that names the one that has failed
   */
  checkHarness(limit: Millis): Promise<void>;
  /**
   * Checks that everything works, after all faults were healed.
   * @throws InfrastructureError that names a server that does not answer, or BypassError if a
   *   client connected to a server past its link
   */
  checkServers(limit: Millis): Promise<void>;
  /** Opens a probe, which closes with the cluster at the latest. */
  probe(link: Link): Probe;
  /**
   * Whether this node takes a write of the test over a new connection through the contender's link.
   * It answers within two seconds, and the proxy records nothing. False if its kind has no
   * `takesWrite`.
   */
  takesWrite(node: string, contender: string): Promise<boolean>;
  /** Whether a node, or the server of `--data`, answers the test. Nothing is written to it. */
  answers(node: string): Promise<boolean>;
  /** Reads a key on every node that may store it. The result is by node name. */
  observe(key: string): Promise<Readonly<Record<string, ObservedKey>>>;
}
