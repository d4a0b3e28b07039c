/**
 * Rewrites a cluster plan for a run without faults on its network. Toxiproxy would only slow each
 * query down there, so the proxy connects to the servers themselves.
 */

import type {
  ClusterPlan,
  DirectLinkPlan,
  LinkPlan,
  NamespacePlan,
  NodePlan,
} from './runtime/plan.ts';
import { CONTROL_PORT } from './runtime/plan.ts';

/**
 * Undefined if the link needs Toxiproxy. The servers of a stack publish no port, and a server from
 * a command of the user may announce the address of its link.
 */
const directLinkFor = (
  { name, from, to, upstream }: LinkPlan,
  { nodes, namespaces }: ClusterPlan,
): DirectLinkPlan | undefined => {
  // A link to PostgreSQL may lead to the PgBouncer in front of it, so its address decides.
  const server = nodes.find(({ namespace, port }) =>
    namespaces
      .find((candidate) => candidate.name === namespace)
      ?.aliases.some((host) => upstream === `${host}:${port}`),
  );
  if (from !== 'contenders' || !server || server.stack || server.service.userCommand) {
    return undefined;
  }
  return { name, from, to, namespace: server.namespace, port: server.port };
};

const withoutDirectLinks = (
  { toxiproxy, ...namespace }: NamespacePlan,
  plan: ClusterPlan,
): NamespacePlan => {
  const removed = namespace.links.filter((link) => directLinkFor(link, plan));
  const links = namespace.links.filter((link) => !removed.includes(link));
  const needsToxiproxy = [...links, ...(namespace.forwards ?? [])].length > 0;
  const unusedPorts = [
    ...removed.map(({ port }) => port),
    ...(needsToxiproxy ? [] : [CONTROL_PORT]),
  ];
  return {
    ...namespace,
    links,
    ports: namespace.ports.filter((port) => !unusedPorts.includes(port)),
    ...(needsToxiproxy && toxiproxy && { toxiproxy }),
  };
};

/**
 * Each write of a consensus cluster waits for its members, so they get each other's own addresses.
 * A command names a link by its port. `REDLOCK_CHAOS_LINKS` would lead connections back to the links.
 */
const withDirectPeers = (node: NodePlan, { namespaces, nodes }: ClusterPlan): NodePlan => {
  const peers = nodes.filter(({ role }) => role === node.role).map(({ name }) => name);
  const upstreams = new Map(
    namespaces
      .flatMap(({ links }) => links)
      .filter(({ from, to }) => peers.includes(from) && peers.includes(to))
      .map(({ port, upstream }) => [String(port), upstream]),
  );
  if (upstreams.size === 0) return node;
  const { REDLOCK_CHAOS_LINKS: _, ...environment } = node.service.environment;
  const command = node.service.command.map((word) =>
    word.replace(/[\w.-]+:(\d+)/g, (address, port: string) => upstreams.get(port) ?? address),
  );
  return { ...node, service: { ...node.service, command, environment } };
};

/** The links of replicas and Sentinels stay in Toxiproxy, since no query waits for them. */
export const withDirectLinks = (plan: ClusterPlan): ClusterPlan => ({
  ...plan,
  nodes: plan.nodes.map((node) => withDirectPeers(node, plan)),
  namespaces: plan.namespaces.map((namespace) => withoutDirectLinks(namespace, plan)),
  directLinks: plan.namespaces
    .flatMap(({ links }) => links)
    .flatMap((link) => directLinkFor(link, plan) ?? []),
});
