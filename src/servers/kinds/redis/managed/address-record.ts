/**
 * The record that says to which server the address of a managed Redis leads, as a DNS record would.
 * It is a key on the ledger's server, which every process of the test can reach, no fault touches,
 * and the proxy does not record.
 */

import { InfrastructureError } from '../../../../model/errors.ts';
import type { LockServers } from '../../../../model/topology.ts';
import type { RedisConnection } from '../connection.ts';

const RECORD_KEY = 'redlock-chaos:primary';

export const moveAddress = async (ledger: RedisConnection, primary: string): Promise<void> => {
  await ledger.call('SET', RECORD_KEY, primary);
};

/** The server that a new connection must reach now. It may be dead or frozen. */
export const resolveAddress = async (
  ledger: RedisConnection,
  nodes: LockServers['nodes'],
): Promise<LockServers['nodes'][number]> => {
  const primary = await ledger.call('GET', RECORD_KEY);
  const node = nodes.find(({ name }) => name === primary);
  if (!node) throw new InfrastructureError('the address of the managed Redis leads to no server');
  return node;
};
