/** The running servers of a run, with the links between contenders and servers. */

import type { ObservedKey } from '../model/event.ts';
import type { Millis } from '../model/time.ts';
import type { Address, Endpoint, LockServers, NodeRole } from '../model/topology.ts';
import type { Link } from './links/links.ts';
import type { Runtime, Setup } from './runtime/runtime.ts';
import type { Probe, Server, Succession } from './server.ts';

export interface Node {
  readonly name: string;
  readonly role: NodeRole;
  /** Asks the server over its admin link. */
  readonly server: Server;
  /** Whether its process runs. An external server counts as running, since we never stop it. */
  runs(): Promise<boolean>;
}

export interface Cluster extends AsyncDisposable {
  readonly runtime: Runtime;
  readonly nodes: ReadonlyMap<string, Node>;
  readonly links: readonly Link[];
  /** The versions that the servers report. */
  readonly versions: Readonly<Record<string, string>>;
  /** Only if the servers have a primary or a leader that another can replace. */
  readonly succession?: Succession;
  /** Prepares the servers again after all have lost their data. Only if they need that. */
  setup?: Setup | undefined;
  readonly ledger: Address;
  /**
   * The address of each node, without proxies. For external servers it may contain credentials, so
   * it must not be shown.
   */
  readonly addresses: ReadonlyMap<string, Endpoint>;
  /** The servers that keep the lock's keys. */
  readonly lockNodes: readonly Node[];
  /** @throws InfrastructureError if there is no node of that name */
  node(name: string): Node;
  withRole(...roles: readonly NodeRole[]): Node[];
  /** The servers as seen by a contender: through its own links, or the shared ones. */
  serversFor(contender: string): LockServers;
  /**
   * The addresses (`host:port`) at which a client would miss the faults on its link to this node.
   */
  directAddresses(node: string): readonly string[];
  /**
   * Checks what no fault touches: every Toxiproxy, and the ledger.
   * @throws InfrastructureError that names the one that has failed
   */
  checkHarness(limit: Millis): Promise<void>;
  /**
   * Checks everything, after all faults were healed.
   * @throws InfrastructureError that names a server without an answer, BypassError if a client went
   *   past its link
   */
  checkServers(limit: Millis): Promise<void>;
  /** Opens a connection of our own over a link. It closes with the cluster at the latest. */
  probe(link: Link): Probe;
  /** Reads a key on every node that may store it. */
  observe(key: string): Promise<Readonly<Record<string, ObservedKey>>>;
}
