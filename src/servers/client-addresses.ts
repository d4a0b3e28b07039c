/** Gives one instance of the user's program, or one of the user's commands, all its addresses. */

import { UsageError } from '../model/errors.ts';
import type { Open } from '../model/open-together.ts';
import {
  type Address,
  ARRANGEMENTS,
  type LockServers,
  type TopologyKind,
} from '../model/topology.ts';
import type { ClientAddresses, ClientSupport } from './kind.ts';
import { clientsOf } from './kinds.ts';

/** How the user's clients reach this kind of server. */
export const clientsFor = (on: TopologyKind): ClientSupport => {
  const clients = clientsOf(on);
  if (!clients)
    throw new UsageError(`your own programs cannot be tested on ${ARRANGEMENTS[on].words}`);
  return clients;
};

/** If that server has a replica, this is the address of a forwarder that follows its primary. */
const dataAddressOf = async (servers: LockServers, open: Open): Promise<Address | undefined> => {
  const { data, replicatedData, refusesWhileDead } = servers;
  if (!replicatedData) return data;
  const pair = { ...replicatedData.servers, ...(refusesWhileDead && { refusesWhileDead }) };
  const { url } = await clientsFor(replicatedData.on).addresses(pair, open);
  const { hostname, port } = new URL(url.includes('://') ? url : `tcp://${url}`);
  return { host: hostname, port: Number(port) };
};

/** `ClientSupport.addresses` explains the parameters. */
export const clientAddressesOf = async (
  on: TopologyKind,
  servers: LockServers,
  open: Open,
  onDiscovery?: () => void,
): Promise<ClientAddresses> => {
  const addresses = await clientsFor(on).addresses(servers, open, onDiscovery);
  const data = await dataAddressOf(servers, open);
  return { ...addresses, ...(data && { data }) };
};
