/** Says which server a run of `recovery` is about. */

import { DATA_NODE } from '../../model/data.ts';
import { list } from '../../model/phrases.ts';
import { hasAbility, PRODUCT_NAMES, type Product, TOPOLOGY_KINDS } from '../../model/topology.ts';
import type { RunSettings } from '../run-description.ts';
import type { Traffic } from '../traffic.ts';

export const failingTopologyOf = ({ topology, failingTopology }: RunSettings): string =>
  failingTopology ?? topology;

const productOfTopology = (begin: RunSettings): Product | undefined => {
  if (begin.failingServer !== undefined && begin.failingTopology === undefined) return undefined;
  const topology = failingTopologyOf(begin);
  if (topology.startsWith('postgresql')) return 'postgresql';
  const isRedis = TOPOLOGY_KINDS.some((kind) => kind === topology && hasAbility(kind, 'redis'));
  return isRedis ? 'redis' : undefined;
};

/** Undefined for any other kind of server. */
export const failingProductOf = (begin: RunSettings, traffic: Traffic): Product | undefined =>
  productOfTopology(begin) ??
  traffic.all.find(({ node, product }) => product && begin.nodes.includes(node))?.product;

export const serverInWords = (node: string): string => (node === DATA_NODE ? 'the database' : node);

export const failingServerInWords = (begin: RunSettings): string => {
  const product = productOfTopology(begin);
  return product ? PRODUCT_NAMES[product] : list(begin.nodes.map(serverInWords));
};
