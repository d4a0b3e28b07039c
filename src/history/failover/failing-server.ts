/** Says which server a run of `recovery` is about. */

import { DATA_NODE } from '../../model/data.ts';
import { list } from '../../model/phrases.ts';
import { PRODUCT_NAMES, type Product, productOfOn } from '../../model/topology.ts';
import type { RunSettings } from '../run-description.ts';
import type { Traffic } from '../traffic.ts';

export const failingTopologyOf = ({
  topology,
  failingTopology,
}: Pick<RunSettings, 'topology' | 'failingTopology'>): string => failingTopology ?? topology;

const productOfTopology = (begin: RunSettings): Product | undefined =>
  begin.failingServer === undefined
    ? productOfOn(failingTopologyOf(begin))
    : productOfOn(begin.failingTopology);

/** Undefined for any other kind of server. */
export const failingProductOf = (begin: RunSettings, traffic: Traffic): Product | undefined =>
  productOfTopology(begin) ??
  traffic.all.find(({ node, product }) => product && begin.nodes.includes(node))?.product;

export const serverInWords = (node: string): string => (node === DATA_NODE ? 'the database' : node);

export const failingServerInWords = (begin: RunSettings): string => {
  const product = productOfTopology(begin);
  return product ? PRODUCT_NAMES[product] : list(begin.nodes.map(serverInWords));
};
