/**
 * The workload of a lock that takes orders. It adapts a scenario to the lock, names its keys, and
 * describes it to the judge.
 */

import { hasOneHolder } from '../../model/contract.ts';
import { type CustomLock, isLockVisibleOnServers } from '../../model/custom-lock.ts';
import type { LockDefinition } from '../../model/lock.ts';
import { hasTrials } from '../../model/scenario.ts';
import type { Stage } from '../../run/stage.ts';
import type {
  ScenarioPlan,
  Workload,
  WorkloadContext,
  WorkloadRun,
  WorkloadTraits,
} from '../../run/workload.ts';
import { assignCustomLock } from '../../testbed/environment.ts';
import { keysOfLock } from './lock-keys.ts';
import { leaseOf, promisesOf, questionOf } from './lock-traits.ts';
import { forOrders } from './planning/for-orders.ts';
import { planLockRun } from './planning/plan-lock-run.ts';
import { directedMoves } from './trials/moves.ts';
import { Trials } from './trials/trials.ts';

const STAGE: Stage = { trialsOf: (options) => new Trials(options, directedMoves) };

export const lockWorkload = (lock: LockDefinition): Workload => ({
  name: lock.name,
  program: lock.customLock,
  lock,
  plan: (scenario, overrides, seed) =>
    planLockRun(lock, { scenario, overrides, seed, adaptSteps: forOrders }),
  keysIn: (plan, names) => keysOfLock(lock, plan, names),
  traitsIn: (plan) => traitsOf(lock, plan),
  open: async (context) => ({
    assignment: lock.customLock && assignmentOf(lock.customLock, context),
    stage: async () => STAGE,
    async [Symbol.asyncDispose]() {},
  }),
});

const traitsOf = (lock: LockDefinition, plan: ScenarioPlan): WorkloadTraits => {
  const traits = lock.customLock?.traits;
  const serversShowLock = isLockVisibleOnServers(plan.topology, traits);
  // The judge cannot see a holder's lease if the servers do not show the lock. Nor can it if the
  // key has several holders, as a semaphore's has.
  const isUnseen = !serversShowLock || !hasOneHolder(plan.story.workload.contract);
  return {
    ...questionOf(lock, plan),
    ...promisesOf(lock, plan),
    ...leaseOf(lock, plan, { isUnseen }),
    // The test could read these servers, and did not find the user's lock there.
    ...(traits?.unseen && { notFound: true }),
    ...(isUnseen && { unseen: true }),
    ...(traits?.endsWithConnection && { endsWithConnection: true }),
  };
};

/** Tells the contenders of a run how to reach a custom lock. */
export const assignmentOf = (
  customLock: CustomLock,
  context: WorkloadContext,
): WorkloadRun['assignment'] => {
  const { topology, story } = context.plan;
  const hasOnlyTrials = hasTrials(story) && story.steps.every((step) => 'trial' in step);
  return {
    ...assignCustomLock({ ...customLock, on: topology }, context.bed.cluster, context),
    // Trials neither count attempts nor classify overlaps, so a contender may poll its program less
    // often.
    mayBackOff: hasOnlyTrials,
  };
};
