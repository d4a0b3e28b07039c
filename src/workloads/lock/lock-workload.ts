/**
 * The workload of a lock that takes orders: a built-in lock, a module, or a program that prints
 * `try` and `enter`. See README.md in this folder.
 */

import { hasOneHolder } from '../../model/contract.ts';
import { type CustomLock, isOnRecord } from '../../model/custom-lock.ts';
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

/** A workload that tests a lock: this one, or an application. */
export interface WorkloadWithLock extends Workload {
  readonly lock: LockDefinition;
}

/** The contenders obey their gates, so the nemesis needs no substitute for anything. */
const STAGE: Stage = { trialsOf: (options) => new Trials(options, directedMoves) };

export const lockWorkload = (lock: LockDefinition): WorkloadWithLock => ({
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
  // The value of a key with several holders does not show the lease of any one of them.
  const isUnseen =
    !isOnRecord(plan.topology, traits) || !hasOneHolder(plan.story.workload.contract);
  return {
    ...questionOf(lock, plan),
    ...promisesOf(lock, plan),
    ...leaseOf(lock, plan, { isUnseen }),
    ...(traits?.unseen && { notFound: true }),
    ...(isUnseen && { unseen: true }),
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
    mayBackOff: hasOnlyTrials,
  };
};
