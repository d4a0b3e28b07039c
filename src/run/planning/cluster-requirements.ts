/**
 * Derives from the plan of a run which servers and which links it needs from the compose file.
 * Contenders share their links, unless a fault must hit only one of them. This file also checks
 * that the scenario's steps name only servers that exist.
 */

import { UsageError } from '../../model/errors.ts';
import { ARRANGEMENTS, type TopologyKind } from '../../model/topology.ts';
import type { ComposeFile } from '../../servers/runtime/compose/file.ts';
import {
  type ClusterRequirements,
  planCluster,
} from '../../servers/runtime/compose/plan-cluster.ts';
import type { ClusterPlan, ServerPlan } from '../../servers/runtime/plan.ts';
import { appServersOf } from '../../testbed/app-servers.ts';
import { type Deployment, withUsersServers } from '../../testbed/deployment.ts';
import type { RunPlan } from './plan-run.ts';
import { wrongServers } from './scenario-file/wrong-names.ts';

/**
 * The compose file has no entry for the user's own servers (`other`). They are planned like
 * independent Redis servers, and then take over the links of those.
 */
export const serversToPlan = (topology: TopologyKind): TopologyKind =>
  topology === 'other' ? 'independent' : topology;

/** The servers that get a replica for this run alone. */
export const namedServersOf = ({ story }: RunPlan): ServerPlan[] => {
  const { server: name, failingTopology: topology } = story.recovery;
  return name !== undefined && topology ? [{ name, topology }] : [];
};

/** The default server may get a replica for this run alone too, as that of `--on mysql` does. */
export const defaultTopologyOf = ({ topology, story }: RunPlan): TopologyKind => {
  const { server, failingTopology = topology } = story.recovery;
  return server === undefined ? failingTopology : topology;
};

/**
 * `apart` lists the servers, or the contenders, that get links of their own. `others` says whether
 * any contenders are left to use the shared links.
 */
export const clusterRequirements = (plan: RunPlan): ClusterRequirements => {
  const { story, needs, workload } = plan;
  return {
    topologies: [serversToPlan(defaultTopologyOf(plan))],
    namedServers: namedServersOf(plan),
    apart: needs.nodesWithOwnLinks,
    contenders: {
      apart: needs.contenders,
      others: needs.contenders.length < story.workload.contenders,
    },
    ...(story.servers && { servers: story.servers }),
    ...(workload.program?.traits.waitsForDisk && { waitsForDisk: true }),
    outages: needs.outages,
    processControls: needs.processControls,
    ...plan.forChain,
  };
};

/** @throws UsageError if a replayed run fails over a server that the options no longer name */
export const planServers = (
  plan: RunPlan,
  compose: ComposeFile,
  deployment: Deployment,
): ClusterPlan => {
  const { topology, workload } = plan;
  const servers = appServersOf(topology, workload.program?.source.data, deployment.usersServers);
  const missing = namedServersOf(plan).find(
    ({ name }) => !servers.some((one) => one.name === name),
  );
  if (missing) {
    throw new UsageError(`this run fails over ${missing.name}, which is not among its servers`, {
      hint: 'Name the same compose file as for the original run.',
    });
  }
  return withUsersServers(planCluster(compose, clusterRequirements(plan)), deployment, topology);
};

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
