/**
 * Finds the nodes at which a trap must wait for a query. A place names the server on which it was
 * learned, but a failover is played on other servers, and moves the clients among them.
 */

import type { CallQuery } from '../../../model/data.ts';
import { ARRANGEMENTS, loneServerFor, type TopologyKind } from '../../../model/topology.ts';

/** @param members the run's servers of `--on` that store keys */
export const nodesServing = (
  { node, writes }: Pick<CallQuery, 'node' | 'writes'>,
  topology: TopologyKind,
  members: readonly string[],
): readonly string[] => {
  if (members.some((member) => loneServerFor(topology, member) === node)) return members;
  // A write goes to whichever is the primary by then. That does not hold for a read, which a
  // replica may get on purpose, or on Redis Cluster, where each shard gets writes of its own.
  const followsPrimary = writes && ARRANGEMENTS[topology].failover && topology !== 'cluster';
  return followsPrimary && members.includes(node) ? members : [node];
};
