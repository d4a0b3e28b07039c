/**
 * Rewrites a cluster plan for external servers. They replace the plan's standalone Redis servers,
 * which are then not started, and the links lead to the external servers instead.
 */
import { isIPv6 } from 'node:net';
import type { Address } from '../../../../model/topology.ts';
import { replaceServers } from '../../../replace-servers.ts';
import { withOnlyNeededPorts } from '../../../runtime/compose/plan-cluster.ts';
import type { ClusterPlan, ExternalNode, NamespacePlan } from '../../../runtime/plan.ts';
import type { Runtime } from '../../../runtime/runtime.ts';
import type { ExternalServer } from './external-server.ts';

/**
 * The host name by which a container reaches its host machine, whose loopback it does not share.
 */
const THIS_MACHINE = 'host.docker.internal';

const isLoopback = (host: string): boolean => host.startsWith('127.') || host === '::1';

/** The `host:port` at which Toxiproxy, which may run in a container, reaches this address. */
const seenFromNamespace = ({ host, port }: Address, mode: Runtime['mode']): string => {
  if (mode === 'docker' && isLoopback(host)) return `${THIS_MACHINE}:${port}`;
  return `${isIPv6(host) ? `[${host}]` : host}:${port}`;
};

/** The plan must have at least as many independent nodes as there are external servers. */
export const useExternalServers = (
  plan: ClusterPlan,
  servers: readonly ExternalServer[],
  mode: Runtime['mode'],
): ClusterPlan => {
  if (servers.length === 0) return plan;
  const plannedServers = plan.nodes.filter(({ role }) => role === 'independent');
  // `other` is set for a server of unknown protocol, which has its own name. A Redis gets the name
  // of the planned server that it replaces.
  const externalNodes = servers.map(({ endpoint, other }, index): ExternalNode => {
    const name = other?.name ?? plannedServers[index]?.name ?? '';
    return { name, role: other ? 'other' : 'independent', endpoint };
  });
  // `access` has the login and the TLS settings for a link's new target.
  const replaced = replaceServers(
    plan,
    externalNodes.map(({ name }) => name),
    (link, index) => {
      const { host, port, ...access } = (externalNodes[index] as ExternalNode).endpoint;
      return { ...link, upstream: seenFromNamespace({ host, port }, mode), access };
    },
  );
  const namespaces = replaced.namespaces.map(
    (namespace): NamespacePlan => ({
      ...withOnlyNeededPorts(namespace, replaced.nodes),
      hosts:
        mode === 'docker'
          ? { ...namespace.hosts, [THIS_MACHINE]: 'host-gateway' }
          : namespace.hosts,
    }),
  );
  return { ...plan, namespaces, nodes: replaced.nodes, externalNodes };
};
