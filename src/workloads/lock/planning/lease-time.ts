/**
 * Estimates how long planned runs will wait for a custom lock's lease to end. The scheduler uses
 * that to recognise runs that are mostly idle. The command uses the messages here to warn of long
 * waits, and to say when `--ttl` or `--work` will not do what the user may expect.
 */

import { applicationOf } from '../../../model/custom-lock.ts';
import { AS_REQUESTED, decodeLease, type Lease } from '../../../model/lease.ts';
import { duration, list } from '../../../model/phrases.ts';
import { endsWithStep, isLongWork, longestHold } from '../../../model/scenario.ts';
import { patienceOf } from '../../../model/takeover-waits.ts';
import type { Millis } from '../../../model/time.ts';
import type { RunPlan } from '../../../run/planning/plan-run.ts';
import { hasFault, leasesAwaited } from '../../../run/planning/story-steps.ts';

const WAIT_WORTH_MENTIONING: Millis = 60_000;
const WAIT_OF_MOSTLY_IDLE_RUN: Millis = 20_000;

/** The longest time that this run may spend waiting for leases to end. */
const timeWaitingForLease = ({ scenario, topology, story, workload }: RunPlan): Millis => {
  const application = applicationOf(workload.lock?.customLock?.traits);
  // For an unmodified application, the test waits as long as a takeover by another instance may
  // take.
  if (application) return patienceOf(application);
  // The story as the scenario has it, before it was adapted to this lock.
  const original = scenario.stories[topology];
  // A step may keep a holder inside until another contender has been in. If the lock works, none
  // gets in, and the step takes its whole time.
  const detentionTime = story.steps.reduce(
    (sum, { detain }) => sum + (detain && !endsWithStep(detain.until) ? detain.atMost : 0),
    0,
  );
  // A killed holder leaves its key behind, which costs at least one lease.
  const leavesKey = hasFault(story, 'killsContender');
  const leases = Math.max(original ? leasesAwaited(original) : 0, Number(leavesKey));
  // To show that a lock stays blocked, the run waits out the whole time allowed for its recovery.
  const outageTime = story.expect.kind === 'unavailable' ? story.recovery.within : 0;
  return (
    detentionTime +
    outageTime +
    (isLongWork(story) ? longestHold(story) : leases * story.workload.ttl)
  );
};

const leaseIn = ({ workload }: RunPlan): Lease =>
  workload.program ? decodeLease(workload.program.traits) : AS_REQUESTED;

/** How long a run may wait for a lease that the test cannot shorten. */
export const fixedLeaseTime = (plan: RunPlan): Millis =>
  leaseIn(plan).kind === 'fixed' ? timeWaitingForLease(plan) : 0;

/** Whether the run waits so long that it leaves the machine idle for most of its time. */
export const waitsForLongLease = (plan: RunPlan): boolean =>
  (applicationOf(plan.workload.lock?.customLock?.traits)
    ? timeWaitingForLease(plan)
    : fixedLeaseTime(plan)) >= WAIT_OF_MOSTLY_IDLE_RUN;

/**
 * Says that `--ttl` has no effect on a lock with a fixed lease. Undefined if that does not apply.
 */
export const fixedLeaseInWords = (
  [plan]: readonly RunPlan[],
  requestedTtl: Millis | undefined,
): string | undefined => {
  if (!plan || requestedTtl === undefined) return undefined;
  const lease = leaseIn(plan);
  // A lease that was measured with one value of LOCK_TTL_MS may well change with another.
  const isMeasured = plan.workload.program?.traits.askedTtl !== undefined;
  if (lease.kind !== 'fixed' || isMeasured || lease.length === requestedTtl) return undefined;
  return `--ttl ${requestedTtl} changes nothing: ${plan.workload.name} ignores LOCK_TTL_MS, and its lease lasts ${duration(lease.length)}.`;
};

/** Says which lease `--work` is compared with, if the user has not chosen one. */
export const comparedLeaseInWords = (
  plans: readonly RunPlan[],
  holdTime: Millis | undefined,
  requestedTtl: Millis | undefined,
): string | undefined => {
  const plan = plans.find(
    ({ workload: { lock }, story }) => lock?.customLock && lock.lease && isLongWork(story),
  );
  if (!plan || holdTime === undefined || requestedTtl !== undefined) return undefined;
  if (leaseIn(plan).kind !== 'requested') return undefined;
  const { workload, story } = plan;
  const lease = duration(story.workload.ttl);
  return `${workload.name} takes its lease from LOCK_TTL_MS, which is ${lease} in ${plan.scenario.name}. If your service uses another, set it: --ttl 60s.`;
};

/**
 * Names the scenarios that wait long for the lease, and how to save that time. Undefined if there
 * are none.
 */
export const longLeaseInWords = (plans: readonly RunPlan[]): string | undefined => {
  const longWaits = plans
    .map((plan) => ({ plan, time: fixedLeaseTime(plan) }))
    .filter(({ time }) => time >= WAIT_WORTH_MENTIONING);
  const [first] = longWaits;
  if (!first) return undefined;
  const { workload, story } = first.plan;
  const names = list(
    longWaits.map(({ plan, time }) => `${plan.scenario.name} (up to ${duration(time)})`),
  );
  const lease = duration(story.workload.ttl);
  const { askedTtl = 0 } = workload.program?.traits ?? {};
  // A lock that uses LOCK_TTL_MS is measured with a somewhat longer lease than it was asked for.
  const followsRequestedTtl = story.workload.ttl < 1.5 * askedTtl;
  const remedy = followsRequestedTtl
    ? 'ask for a shorter one with --ttl'
    : 'take the lease from LOCK_TTL_MS';
  return `The lease of ${workload.name} lasts ${lease}, and these scenarios wait for its end: ${names}. To save time, ${remedy}.`;
};
