/**
 * The record that says to which node the one address of a server leads, as a DNS record would. It is
 * a hash on the ledger's server, which every process of the test can reach, no fault touches, and
 * the proxy does not record.
 */

import { InfrastructureError } from '../model/errors.ts';
import type { Open } from '../model/open-together.ts';
import type { Address, LockServers } from '../model/topology.ts';
import { RedisConnection } from './kinds/redis/connection.ts';

const RECORD_KEY = 'redlock-chaos:primaries';

let moveCount = 0;

/** How often this process has moved any address. No other process does so for the servers of its runs. */
export const addressMoves = (): number => moveCount;

/** @param server tells the servers of one run apart */
export const moveAddress = async (
  ledger: RedisConnection,
  server: string,
  primary: string,
): Promise<void> => {
  await ledger.call('HSET', RECORD_KEY, server, primary);
  moveCount += 1;
};

/** The one of these nodes that a new connection must reach now. It may be dead or frozen. */
export const resolveAddress = async (
  ledger: RedisConnection,
  nodes: LockServers['nodes'],
): Promise<LockServers['nodes'][number]> => {
  const primaries = (await ledger.call('HVALS', RECORD_KEY)) as string[];
  const node = nodes.find(({ name }) => primaries.includes(name));
  if (!node) throw new InfrastructureError('the address of the primary leads to no server');
  return node;
};

/** Returns a function that reads the primary's address from the ledger at `record`. */
export const addressIn = (record: Address, { nodes }: LockServers, open: Open) => {
  const ledger = open(new RedisConnection('the ledger', record));
  return async () => (await resolveAddress(ledger, nodes)).address;
};
