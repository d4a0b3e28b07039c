/**
 * Replaces the plan's independent servers by external ones: links lead to those, and the replaced
 * servers are not started.
 */
import { isIPv6 } from 'node:net';
import type { Address } from '../../../../model/topology.ts';
import { replaceServers } from '../../../replace-servers.ts';
import type { ClusterPlan, ExternalNode, NamespacePlan } from '../../../runtime/plan.ts';
import type { Runtime } from '../../../runtime/runtime.ts';
import type { ExternalServer } from './external-server.ts';

/**
 * The host name by which containers reach the machine of the engine, whose loopback interface they
 * do not share.
 */
const THIS_MACHINE = 'host.docker.internal';

const isLoopback = (host: string): boolean => host.startsWith('127.') || host === '::1';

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
  const ours = plan.nodes.filter(({ role }) => role === 'independent');
  const externalNodes = servers.map(({ endpoint, other }, place): ExternalNode => {
    const name = other?.name ?? ours[place]?.name ?? '';
    return { name, role: other ? 'other' : 'independent', endpoint };
  });
  const replaced = replaceServers(
    plan,
    externalNodes.map(({ name }) => name),
    (link, place) => {
      const { host, port, ...access } = (externalNodes[place] as ExternalNode).endpoint;
      return { ...link, upstream: seenFromNamespace({ host, port }, mode), access };
    },
  );
  const links = plan.namespaces.flatMap((namespace) => namespace.links);
  const surplus = ours.slice(servers.length).map(({ name }) => name);
  const unused = new Set(
    [...ours, ...links.filter(({ to }) => surplus.includes(to))].map(({ port }) => port),
  );
  const namespaces = replaced.namespaces.map(
    (namespace): NamespacePlan => ({
      ...namespace,
      hosts:
        mode === 'docker'
          ? { ...namespace.hosts, [THIS_MACHINE]: 'host-gateway' }
          : namespace.hosts,
      ports: namespace.ports.filter((port) => !unused.has(port)),
    }),
  );
  return { ...plan, namespaces, nodes: replaced.nodes, externalNodes };
};
