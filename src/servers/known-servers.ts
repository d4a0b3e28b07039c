/** Finds the servers of a plan whose product is known before any client has connected. */

import { type KnownServer, PRODUCTS } from '../model/topology.ts';
import { STORE_PRODUCTS } from './products.ts';
import type { ClusterPlan, NodePlan } from './runtime/plan.ts';
import { accessOf } from './runtime/stack/access.ts';
import { inStack } from './stack-addresses.ts';

export const knownServerOf = (node: NodePlan): KnownServer | undefined => {
  const [found] = inStack([node]);
  if (found) {
    const { stack, server } = found;
    return server.product && { product: server.product, ...accessOf(stack, server) };
  }
  const command = [...(node.service.entrypoint ?? []), ...node.service.command].join(' ');
  const product = PRODUCTS.find((name) => STORE_PRODUCTS[name].command?.test(command));
  return product && { product, ...(node.database && { isBuiltIn: true }) };
};

/** A compose file also tells the login. A start command tells only the product. */
export const knownServersOf = ({ nodes, dataNode }: ClusterPlan): Record<string, KnownServer> =>
  Object.fromEntries(
    [...nodes, dataNode ?? []].flat().flatMap((node) => {
      const known = knownServerOf(node);
      return known ? [[node.name, known]] : [];
    }),
  );
