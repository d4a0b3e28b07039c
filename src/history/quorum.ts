/**
 * Answers questions about the servers of a recorded run, above all how many must agree to grant a
 * lock. The `begin` line states the quorum rule in `deciding`. Old histories lack that field, so
 * there the rule is looked up by the topology.
 */

import type { Begin } from '../model/event.ts';
import { arrangementOf, type QuorumRule } from '../model/topology.ts';

export type ServersOfHistory = Pick<Begin, 'topology' | 'deciding'>;

/** The quorum rule. Undefined if the history is damaged. */
export const decidingOf = ({ topology, deciding }: ServersOfHistory): QuorumRule | undefined =>
  deciding ?? arrangementOf(topology);

/** How many nodes must grant the lock. */
export const grantsNeeded = (begin: ServersOfHistory & Pick<Begin, 'nodes'>): number =>
  decidingOf(begin)?.grants === 'majority' ? Math.floor(begin.nodes.length / 2) + 1 : 1;

/**
 * Whether the servers replicate by majority, as etcd or ZooKeeper do: what one of them grants, most
 * of them know.
 */
export const isReplicatedQuorum = (begin: ServersOfHistory): boolean => {
  const { grants, needs } = decidingOf(begin) ?? {};
  return grants === 'one' && needs === 'majority';
};

export const isPostgres = ({ topology }: ServersOfHistory): boolean =>
  topology.startsWith('postgresql');

export const isRedis = ({ topology }: ServersOfHistory): boolean =>
  arrangementOf(topology)?.abilities.includes('redis') === true;
