/**
 * Opens the one address of a managed Redis. It leads each new connection to the current primary,
 * and an open connection stays with its server when the address moves.
 */

import type { Open } from '../../../../model/open-together.ts';
import type { Address, LockServers } from '../../../../model/topology.ts';
import { addressIn } from '../../../address-record.ts';
import { forwardTo } from '../../../refusing-forwarder.ts';
import { connectAuthenticated } from '../clients/authenticated-connection.ts';

/** @param record the address of the ledger */
export const openMovingAddress = (record: Address, servers: LockServers, open: Open) =>
  forwardTo(addressIn(record, servers, open), servers, open, connectAuthenticated);

/**
 * The servers of a stack as the user's code knows them. A Redis with a replica is one server, whose
 * address and host names follow the primary.
 */
export const followingPrimary = async (servers: LockServers, open: Open): Promise<LockServers> => {
  const { addressRecord, pair, nodes, announced = [] } = servers;
  if (!addressRecord || !pair) return servers;
  const address = await openMovingAddress(addressRecord, servers, open);
  return {
    ...servers,
    nodes: nodes
      .filter(({ name }) => name !== pair.replica)
      .map((node) => (node.name === pair.primary ? { name: node.name, address } : node)),
    announced: announced
      .filter(({ node }) => node !== pair.replica)
      .map((entry) => (entry.node === pair.primary ? { ...entry, link: address } : entry)),
  };
};
