/**
 * Rewrites a cluster plan for a stack. Each of its servers takes the place of one of our standalone
 * Redis servers, and the links are pointed to its container. A server with a replica is left to
 * `useStackPair`.
 */

import { replaceServers } from '../../replace-servers.ts';
import type { ClusterPlan, NodePlan } from '../../runtime/plan.ts';
import { addressInStack } from '../../runtime/stack/isolate.ts';
import type { Stack } from '../../runtime/stack/stack.ts';

/**
 * A stack's servers publish no port. So that the test can still reach each one directly, the port
 * of the replaced server becomes a forward to it in Toxiproxy, which no fault touches.
 */
export const useStack = (plan: ClusterPlan, stack: Stack): ClusterPlan => {
  const loneServers = stack.servers.filter((server) => server !== stack.replicated);
  const names = loneServers.map(({ name }) => name);
  const upstreams = loneServers.map((server) => addressInStack(stack, server));
  const { places, nodes, namespaces } = replaceServers(plan, names, (link, index) => ({
    ...link,
    upstream: upstreams[index] as string,
  }));
  const servers = names.map(
    (name, index): NodePlan => ({
      ...(places[index] as NodePlan),
      name,
      role: 'other',
      processControls: false, // our library for clock and disk faults is not loaded into it
      stack,
      stackService: name,
    }),
  );
  const forwards = servers.map(({ name, namespace, port }, index) => ({
    name: `admin>${name}`,
    namespace,
    port,
    upstream: upstreams[index] as string,
  }));
  // Stop publishing the ports of the replaced servers and links that the new plan does not use.
  const formerPorts = [...places, ...plan.namespaces.flatMap(({ links }) => links)].map(
    ({ port }) => port,
  );
  const usedPorts = [...servers, ...namespaces.flatMap(({ links }) => links)].map(
    ({ port }) => port,
  );
  return {
    ...plan,
    nodes: [...nodes, ...servers],
    namespaces: namespaces.map((namespace) => ({
      ...namespace,
      ports: namespace.ports.filter(
        (port) => usedPorts.includes(port) || !formerPorts.includes(port),
      ),
      forwards: forwards.filter((forward) => forward.namespace === namespace.name),
    })),
  };
};
