/** Answers questions about the servers of a recorded run, above all how many must grant a lock. */

import type { Begin } from '../model/stored/begin-line.ts';
import { arrangementOf, type QuorumRule } from '../model/topology.ts';

type ServersOfHistory = Pick<Begin, 'topology'>;

/** How many nodes must grant the lock. */
export const grantsNeeded = ({ deciding, nodes }: Pick<Begin, 'deciding' | 'nodes'>): number =>
  deciding.grants === 'majority' ? Math.floor(nodes.length / 2) + 1 : 1;

/**
 * Whether the servers replicate by majority, as etcd or ZooKeeper do: what one of them grants, most
 * of them know.
 */
export const isReplicatedQuorum = (rule: QuorumRule | undefined): boolean =>
  rule?.grants === 'one' && rule.needs === 'majority';

export const isPostgres = ({ topology }: ServersOfHistory): boolean =>
  topology.startsWith('postgresql');

export const isRedis = ({ topology }: ServersOfHistory): boolean =>
  arrangementOf(topology)?.abilities.includes('redis') === true;
