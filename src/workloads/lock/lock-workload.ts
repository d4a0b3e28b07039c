/**
 * The workload of a lock that takes orders, which means that the test decides when each contender
 * acquires and releases it. That is a built-in lock, the user's module, or a program that prints
 * `try` and `enter` and waits for a line after each.
 *
 * A workload is what a run knows of the thing under test (src/run/workload.ts). This one adapts a
 * scenario to the lock, names its keys, and describes it to the judge. README.md has an overview.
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

/**
 * A stage replaces those parts of a run that do not suit a workload. These contenders take orders,
 * so nothing is replaced. It only supplies the player of trials, which inject a fault at one
 * request.
 */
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
