/**
 * Builds the description of running servers that `startServers` returns and `up --on` prints: URLs,
 * environment variables and client options. Those lead through links, so that faults reach every
 * client.
 */

import type { Address, LockServers, TopologyKind } from '../../model/topology.ts';
import type { Cluster } from '../../servers/cluster.ts';
import type { ClientAddresses } from '../../servers/kind.ts';
import { type ClusterPlan, CONTROL_PORT } from '../../servers/runtime/plan.ts';
import type { ServersDescription } from './protocol.ts';

const hostAndPort = ({ host, port }: Address): string => `${host}:${port}`;

/**
 * The control addresses of the Toxiproxies that clients connect through. Each network namespace has
 * one.
 */
export const toxiproxiesOf = (cluster: Cluster, { namespaces }: ClusterPlan): readonly string[] =>
  namespaces
    .filter(({ links }) => links.some(({ from }) => from === 'contenders'))
    .map(({ name }) => `http://${hostAndPort(cluster.runtime.address(name, CONTROL_PORT))}`);

/**
 * The options for `new Redis(…)` of ioredis or `new Client(…)` of pg. Undefined for other kinds of
 * server.
 */
const optionsFor = (
  on: TopologyKind,
  { sentinels, group, natMap }: LockServers,
  url: string,
): object | undefined => {
  // Only Sentinel has a `group`, the name of its primary. Sentinels announce each other's direct
  // addresses, which would bypass Toxiproxy, so the client must not update its list of them.
  if (group !== undefined) return { sentinels, name: group, natMap, updateSentinels: false };
  const isPostgres = on.startsWith('postgresql');
  const isRedisAtOneAddress = on === 'single' || on === 'managed';
  if (!isRedisAtOneAddress && !isPostgres) return undefined;
  const { hostname: host, port, username: user } = new URL(url);
  return { host, port: Number(port), ...(isPostgres && { user, database: 'postgres' }) };
};

export const describeServers = (
  on: TopologyKind,
  cluster: Cluster,
  plan: ClusterPlan,
  { url, nodes: urls, variables: env }: ClientAddresses,
): ServersDescription => {
  const options = optionsFor(on, cluster.serversFor('contenders'), url);
  return {
    name: cluster.runtime.project,
    on,
    infra: cluster.runtime.mode,
    url,
    urls,
    env,
    ...(options && { options }),
    nodes: [...cluster.nodes.values()]
      // The ledger is a server for our own bookkeeping, and not for the user's clients.
      .filter(({ role }) => role !== 'ledger')
      .map(({ name, role }) => ({
        name,
        role,
        address: hostAndPort(cluster.addresses.get(name) as Address),
      })),
    toxiproxies: toxiproxiesOf(cluster, plan),
  };
};
