/**
 * Rewrites a cluster plan so that a Redis of the user's stack and its replica take the places of our
 * primary and our replica. The links, the faults and the provider then work as for our own two.
 */

import type { ClusterPlan, LinkPlan, NodePlan } from '../../../runtime/plan.ts';
import { redisLoginOf } from '../../../runtime/stack/access.ts';
import { addressInStack } from '../../../runtime/stack/isolate.ts';
import { replicaNameOf } from '../../../runtime/stack/replica.ts';
import { portOf, type Stack, type StackServer } from '../../../runtime/stack/stack.ts';

/**
 * The forward in Toxiproxy to which the server's host names lead. It serves the containers that do
 * not pass the test's proxy, such as a scheduler or a one-off command.
 */
export const HOST_NAME_FORWARD = 'host-name>primary';

/** The `host:port` within Docker of a node that `useStackPair` has planned. */
export const upstreamOf = ({ stack, stackService }: NodePlan): string | undefined =>
  stack?.replicated && addressInStack(stack, stack.replicated, stackService);

/**
 * @param names whether the two nodes are called like their services, or keep the names that
 *   scenarios use for them, such as `redis-6`
 */
export const useStackPair = (
  plan: ClusterPlan,
  stack: Stack & { readonly replicated: StackServer },
  names: 'of-services' | 'ours',
): ClusterPlan => {
  const redis = stack.replicated;
  const access = redisLoginOf(stack, redis);
  const ofStack = (place: NodePlan): NodePlan => {
    const service = place.role === 'primary' ? redis.name : replicaNameOf(stack, redis.name);
    return {
      ...place,
      name: names === 'ours' ? place.name : service,
      processControls: false, // our library for clock and disk faults is not loaded into it
      stack,
      stackService: service,
      access,
    };
  };
  const places = plan.nodes.filter(({ role }) => role === 'primary' || role === 'replica');
  const pair = new Map(places.map((place) => [place.name, ofStack(place)]));

  const relink = (link: LinkPlan): LinkPlan => {
    const node = pair.get(link.to);
    if (!node) return link;
    const upstream = upstreamOf(node) as string;
    return { ...link, name: `${link.from}>${node.name}`, to: node.name, upstream };
  };
  // A stack's servers publish no port, so even the admin links must go through Toxiproxy.
  const forwardsTo = (node: NodePlan) => {
    const upstream = upstreamOf(node) as string;
    const ofHostName = { name: HOST_NAME_FORWARD, port: portOf(stack, redis), upstream };
    return [
      { name: `admin>${node.name}`, port: node.port, upstream },
      ...(node.role === 'primary' ? [ofHostName] : []),
    ];
  };
  return {
    ...plan,
    nodes: plan.nodes.map((node) => pair.get(node.name) ?? node),
    namespaces: plan.namespaces.map((namespace) => ({
      ...namespace,
      links: namespace.links.map(relink),
      forwards: [
        ...(namespace.forwards ?? []),
        ...[...pair.values()]
          .filter((node) => node.namespace === namespace.name)
          .flatMap(forwardsTo),
      ],
    })),
  };
};
