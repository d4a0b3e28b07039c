/** Puts the servers of the user's compose file in the places of a plan's independent ones. */

import { replaceServers } from '../../replace-servers.ts';
import type { ClusterPlan, NodePlan } from '../../runtime/plan.ts';
import { namespaceOwnerOf } from '../../runtime/stack/isolate.ts';
import { portOf, type Stack } from '../../runtime/stack/stack.ts';

/**
 * They publish no port. The port of each place is forwarded to its server instead, as the admin
 * link.
 */
export const useStack = (plan: ClusterPlan, stack: Stack): ClusterPlan => {
  const names = stack.servers.map(({ name }) => name);
  const upstreams = stack.servers.map(
    (server) => `${namespaceOwnerOf(server.name)}:${portOf(stack, server)}`,
  );
  const { places, nodes, namespaces } = replaceServers(plan, names, (link, place) => ({
    ...link,
    upstream: upstreams[place] as string,
  }));
  const servers = names.map(
    (name, place): NodePlan => ({
      ...(places[place] as NodePlan),
      name,
      role: 'other',
      processControls: false,
      stack,
    }),
  );
  const forwards = servers.map(({ name, namespace, port }, place) => ({
    name: `admin>${name}`,
    namespace,
    port,
    upstream: upstreams[place] as string,
  }));
  const planned = [...places, ...plan.namespaces.flatMap(({ links }) => links)].map(
    ({ port }) => port,
  );
  const used = [...servers, ...namespaces.flatMap(({ links }) => links)].map(({ port }) => port);
  return {
    ...plan,
    nodes: [...nodes, ...servers],
    namespaces: namespaces.map((namespace) => ({
      ...namespace,
      ports: namespace.ports.filter((port) => used.includes(port) || !planned.includes(port)),
      forwards: forwards.filter((forward) => forward.namespace === namespace.name),
    })),
  };
};
