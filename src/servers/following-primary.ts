/**
 * Shows the servers of a run as the user's code knows them. A primary and its replica are one
 * server there, whose address and host names lead each new connection to the current primary.
 */

import type { Open } from '../model/open-together.ts';
import type { LockServers, ServerPair } from '../model/topology.ts';
import { addressIn } from './address-record.ts';
import { forwardTo } from './refusing-forwarder.ts';

const asOneServer = async (
  { primary, replica, addressRecord }: ServerPair,
  servers: LockServers,
  open: Open,
): Promise<LockServers> => {
  const { nodes, announced = [], replicatedData } = servers;
  const names = [...nodes.map(({ name }) => name), ...announced.map(({ node }) => node)];
  // The server of `--data` has no host name, and gets its address in `clientAddressesOf`.
  if (!names.includes(primary)) return servers;
  const members = [...nodes, ...(replicatedData?.servers.nodes ?? [])].filter(
    ({ name }) => name === primary || name === replica,
  );
  const pair = { ...servers, nodes: members };
  const address = await forwardTo(addressIn(addressRecord, pair, open), pair, open);
  return {
    ...servers,
    nodes: nodes
      .filter(({ name }) => name !== replica)
      .map((node) => (node.name === primary ? { name: primary, address } : node)),
    announced: announced
      .filter(({ node }) => node !== replica)
      .map((entry) => (entry.node === primary ? { ...entry, link: address } : entry)),
  };
};

export const followingPrimary = async (servers: LockServers, open: Open): Promise<LockServers> => {
  let joined = servers;
  for (const pair of servers.pairs ?? []) joined = await asOneServer(pair, joined, open);
  return joined;
};
