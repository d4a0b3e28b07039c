/** What the checks of harm need from a server: to slow it down, and to see what it has stored. */

import type { Open } from '../../../src/model/open-together.ts';
import type { Millis } from '../../../src/model/time.ts';
import type { Endpoint, LockServers, TopologyKind } from '../../../src/model/topology.ts';
import type { Cluster } from '../../../src/servers/cluster.ts';
import { clientsOf } from '../../../src/servers/kinds.ts';
import type { Stock } from '../harms.ts';

type Variables = Readonly<Record<string, string>>;

/** The way of one process to its servers, on which its writes can be made to wait. */
export interface Route {
  /** Those that `test` would give the process. */
  readonly variables: Variables;
  stall(): Promise<void>;
  resume(): Promise<void>;
  /** From now on, each write takes this long. */
  delayBy(delay: Millis): Promise<void>;
  /** How many connections have been closed. A database's pool does that anyway, so it has 0. */
  dropped(): number;
}

export interface Store {
  openRoute(): Promise<Route>;
  stock(): Promise<Stock>;
  /** The variables with the server's URL, to which a project has added options of its own. */
  ownUrls(usual: Variables): Promise<Variables>;
  /** Whether a client is connected with those options. */
  seesOwnOptions(): Promise<boolean>;
  /** Sends a message to the subscribers of `events`. Absent if the server has no channels. */
  publish?(): Promise<void>;
  /** Makes the program's blocking read wait, until the returned function is called. */
  block(): Promise<() => Promise<void>>;
}

export const CONTENDER = 'c1';

export const variablesFor = async (
  on: TopologyKind,
  servers: LockServers,
  open: Open,
): Promise<Variables> => (await clientsOf(on)?.addresses(servers, open))?.variables ?? {};

export const addressOf = (cluster: Cluster, node: string): Endpoint => {
  const address = cluster.addresses.get(node);
  if (!address) throw new Error(`the server ${node} has no address`);
  return address;
};
