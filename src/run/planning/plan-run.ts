/**
 * Makes the plan of one run before any server starts. The workload adapts the scenario to itself,
 * and this file adds what the faults of the resulting steps need.
 */

import { checkFault } from '../../faults/catalogue.ts';
import type { FaultNeeds } from '../../faults/fault.ts';
import { contenderNames, faultsOf, type Scenario, type Story } from '../../model/scenario.ts';
import type { ClusterRequirements } from '../../servers/runtime/compose/plan-cluster.ts';
import type { ScenarioPlan, Workload } from '../workload.ts';
import { withKeysKeptOnDisk } from './kept-on-disk.ts';
import type { Overrides } from './overrides.ts';
import { planOfRecovery } from './recovery-scenario.ts';

/** One run, ready to be executed. */
export interface RunPlan extends ScenarioPlan {
  readonly workload: Workload;
  readonly needs: RunNeeds;
  /** What further failovers need of its servers. It is not stored, since a replay plays only one. */
  readonly forChain?: Partial<Pick<ClusterRequirements, 'topologies' | 'namedServers' | 'servers'>>;
}

/** What all faults of the run together need from the machine and from the links. */
interface RunNeeds
  extends Pick<
    FaultNeeds,
    'nodesWithOwnLinks' | 'outages' | 'processControls' | 'contenderClocks' | 'throttleCounts'
  > {
  /** The contenders that need links of their own, because a fault hits only them. */
  readonly contenders: readonly string[];
}

/** @throws UsageError if the scenario can never run with this workload */
export const planRun = (
  scenario: Scenario,
  workload: Workload,
  overrides: Overrides,
  seed: string,
): RunPlan => {
  const plan =
    planOfRecovery(scenario, workload, overrides) ?? workload.plan(scenario, overrides, seed);
  const isBuiltInScenario = overrides.chosen !== undefined;
  // The time limits of a built-in scenario were not written for the user's lock, so that lock may
  // miss them and get overtime. The limits of the user's own scenario are a requirement, unless
  // that scenario sets `mayBeLate` itself.
  const mayBeLate = workload.program !== undefined && isBuiltInScenario;
  const story = mayBeLate
    ? { ...plan.story, recovery: { ...plan.story.recovery, mayBeLate } }
    : plan.story;
  const run = { ...plan, story, scenario, workload, needs: needsOf(story) };
  return isBuiltInScenario && workload.program?.traits.waitsForDisk ? withKeysKeptOnDisk(run) : run;
};

const needsOf = (story: Story): RunNeeds => {
  const needs = faultsOf(story).map((fault) => checkFault(fault).needs);
  const hitsEveryone = needs.some(({ contenders }) => contenders === 'all');
  const named = needs.flatMap(({ contenders }) => contenders);
  return {
    nodesWithOwnLinks: [...new Set(needs.flatMap(({ nodesWithOwnLinks }) => nodesWithOwnLinks))],
    contenders: hitsEveryone ? contenderNames(story.workload.contenders) : [...new Set(named)],
    outages: needs.some(({ outages }) => outages),
    processControls: needs.some(({ processControls }) => processControls),
    contenderClocks: needs.some(({ contenderClocks }) => contenderClocks),
    throttleCounts: needs.some(({ throttleCounts }) => throttleCounts),
  };
};
