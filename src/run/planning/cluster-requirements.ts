/**
 * Derives from the plan of a run which servers and which links it needs from the compose file.
 * Contenders share their links, unless a fault must hit only one of them. This file also checks
 * that the scenario's steps name only servers that exist.
 */

import { UsageError } from '../../model/errors.ts';
import { dataTopologyOf, replicatedServerOf } from '../../model/failovers.ts';
import { ARRANGEMENTS, type TopologyKind } from '../../model/topology.ts';
import type { ComposeFile } from '../../servers/runtime/compose/file.ts';
import {
  type ClusterRequirements,
  planCluster,
} from '../../servers/runtime/compose/plan-cluster.ts';
import type { RunPlan } from './plan-run.ts';
import { wrongServers } from './scenario-file/wrong-names.ts';

/**
 * The compose file has no entry for the user's own servers (`other`). They are planned like
 * independent Redis servers, and then take over the links of those.
 */
export const serversToPlan = (topology: TopologyKind): TopologyKind =>
  topology === 'other' ? 'independent' : topology;

/**
 * `apart` lists the servers, or the contenders, that get links of their own. `others` says whether
 * any contenders are left to use the shared links.
 */
export const clusterRequirements = ({
  topology,
  story,
  needs,
  workload,
}: RunPlan): ClusterRequirements => ({
  topologies: [serversToPlan(topology)],
  dataTopology: dataTopologyOf(story.recovery),
  replicatedServer: replicatedServerOf(story.recovery),
  apart: needs.nodesWithOwnLinks,
  contenders: {
    apart: needs.contenders,
    others: needs.contenders.length < story.workload.contenders,
  },
  ...(story.servers && { servers: story.servers }),
  ...(workload.program?.traits.waitsForDisk && { waitsForDisk: true }),
  outages: needs.outages,
  processControls: needs.processControls,
});

/**
 * @throws UsageError if the compose file lacks a kind of node, or a step names a server that does
 * not exist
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
  // The random faults have been turned into steps by now, so their section is not checked again.
  const { random: _, ...story } = plan.story;
  const [mistake] = wrongServers(story.recovery.failingTopology ?? plan.topology, story, compose);
  if (mistake) throw new UsageError(`${plan.scenario.name}: ${mistake.message}`);
};
