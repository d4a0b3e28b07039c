/**
 * Describes the servers of a run for its report, as in
 * `1 primary, 2 replicas, 3 sentinels, 14 links`. If the scenario kills and restarts a Redis, the
 * text also says whether that Redis keeps its data on disk.
 */

import { plural } from '../../model/phrases.ts';
import { restartsFromDisk } from '../../model/scenario.ts';
import { NODE_ROLES, type NodeRole, roleDefinition } from '../../model/topology.ts';
import type { Cluster } from '../../servers/cluster.ts';
import type { RunPlan } from '../planning/plan-run.ts';

/**
 * Asks the running Redis whether it writes to disk, since the user's own compose file may differ
 * from ours.
 */
const diskInWords = async ({ lockNodes: [node] }: Cluster): Promise<string[]> => {
  const persists = await node?.server.persistence?.isEnabled();
  return persists === undefined ? [] : [persists ? 'an append-only file' : 'nothing kept on disk'];
};

export const clusterInWords = async (
  cluster: Cluster,
  { topology, story }: Pick<RunPlan, 'topology' | 'story'>,
): Promise<string> => {
  const countInWords = (role: NodeRole): string[] => {
    const { words } = roleDefinition(role);
    const { length } = cluster.withRole(role);
    return words && length > 0 ? [plural(length, ...words)] : [];
  };
  const disk = restartsFromDisk(topology, story) ? await diskInWords(cluster) : [];
  const links = new Set([...cluster.links, ...cluster.clientLinks]);
  return [...NODE_ROLES.flatMap(countInWords), plural(links.size, 'link'), ...disk].join(', ');
};
