/**
 * Finds the nodes at which a trap must wait for a query. A place names the server on which it was
 * learned, but a failover is played on other servers, and moves the clients among them.
 */

import { failingTopologyOf } from '../../../../history/failover/failing-server.ts';
import type { Begin } from '../../../../model/stored/begin-line.ts';
import type { CallQuery } from '../../../../model/stored/call-query.ts';
import { arrangementOf, loneServerFor } from '../../../../model/topology.ts';

export const nodesServing = (
  place: Pick<CallQuery, 'node' | 'writes'>,
  begin: Pick<Begin, 'topology' | 'nodes' | 'failingServer' | 'failingTopology'>,
): readonly string[] => {
  const { nodes: members, failingServer } = begin;
  const topology = failingTopologyOf(begin);
  const node = place.node === failingServer ? (members[0] as string) : place.node;
  if (members.some((member) => loneServerFor(topology, member) === node)) return members;
  // A write goes to whichever is the primary by then. That does not hold for a read, which a
  // replica may get on purpose, or on Redis Cluster, where each shard gets writes of its own.
  const followsPrimary =
    place.writes && arrangementOf(topology)?.failover && topology !== 'cluster';
  return followsPrimary && members.includes(node) ? members : [node];
};
