/**
 * The servers that a run needs from the compose file, and a check that its story names only these.
 */

import { UsageError } from '../../model/errors.ts';
import { ARRANGEMENTS, type TopologyKind } from '../../model/topology.ts';
import type { ComposeFile } from '../../servers/runtime/compose/file.ts';
import {
  type ClusterRequirements,
  planCluster,
} from '../../servers/runtime/compose/plan-cluster.ts';
import type { RunPlan } from './plan-run.ts';
import { wrongServers } from './scenario-file/wrong-names.ts';

/** Links to external servers replace the links to independent Redis. */
export const serversToPlan = (topology: TopologyKind): TopologyKind =>
  topology === 'other' ? 'independent' : topology;

export const clusterRequirements = ({ topology, story, needs }: RunPlan): ClusterRequirements => ({
  topologies: [serversToPlan(topology)],
  apart: needs.nodesWithOwnLinks,
  contenders: {
    apart: needs.contenders,
    others: needs.contenders.length < story.workload.contenders,
  },
  ...(story.servers && { servers: story.servers }),
  outages: needs.outages,
  processControls: needs.processControls,
});

/**
 * @throws UsageError if the compose file lacks a role, or a step names a server that does not exist
 *   or does not fit its fault
 */
export const checkNodes = (plan: RunPlan, compose: ComposeFile): void => {
  // The user's own servers are in no file.
  if (plan.topology === 'other') return;
  const { nodes } = planCluster(compose, clusterRequirements(plan));
  const { roles, words } = ARRANGEMENTS[plan.topology];
  const missing = roles.find((wanted) => !nodes.some(({ role }) => role === wanted));
  if (missing !== undefined) {
    throw new UsageError(
      `${compose.path} has no server with the role ${missing}, which ${words} needs`,
    );
  }
  // Random faults have become steps.
  const { random: _, ...story } = plan.story;
  const [mistake] = wrongServers(plan.topology, story, compose);
  if (mistake) throw new UsageError(`${plan.scenario.name}: ${mistake.message}`);
};
