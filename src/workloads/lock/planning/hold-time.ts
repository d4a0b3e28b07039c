/**
 * Changes how long the holders of a story work.
 *
 * There are two reasons for a change. `--work` sets the time directly. And a story about work that
 * outlasts the lease needs longer work if the lease is longer, as with `--ttl`.
 */

import type { LockProfile } from '../../../model/lock-profile.ts';
import {
  askerNames,
  type Behaviour,
  type Extension,
  isLongWork,
  longestHold,
  type Story,
} from '../../../model/scenario.ts';
import type { Millis } from '../../../model/time.ts';
import { OVERTIME } from '../../../model/tolerances.ts';
import { mapBehaviours } from '../../../run/planning/story-steps.ts';
import { withLongerLimits } from './limits.ts';

/**
 * Work outlasts the lease by at most this time. That is enough to notice renewals that stop after
 * the first one, even with a lease of 30 s.
 */
const LONGEST_PAST_LEASE: Millis = 15_000;

/**
 * Scales a behaviour to another lease: the contender still works for longer than the lease, and
 * renews it in time.
 *
 * For example, a hold of 3 s with a lease of 1 s becomes 15 s with a lease of 5 s. Holds never get
 * shorter, and renewals never get rarer.
 */
export const scaleBehaviourToLease = (
  { hold, extend, ...behaviour }: Behaviour,
  originalTtl: Millis,
  ttl: Millis,
): Behaviour => {
  const ratio = ttl / originalTtl;
  const scaleHold = (time: Millis): Millis =>
    time > originalTtl
      ? Math.round(Math.max(time, Math.min(time * ratio, ttl + LONGEST_PAST_LEASE)))
      : time;
  return {
    ...behaviour,
    ...(hold && { hold: [scaleHold(hold[0]), scaleHold(hold[1])] }),
    ...(extend && { extend: { ...extend, every: Math.round(extend.every * Math.min(1, ratio)) } }),
  };
};

/** Changes the lease that a story asks a built-in lock for. */
export const withTtl = (story: Story, ttl: Millis): Story => {
  const leased = { ...story, workload: { ...story.workload, ttl } };
  // Only a story without faults, whose work outlasts the lease, needs more than the new value.
  if (!isLongWork(story)) return leased;
  const scaled = mapBehaviours(leased, (behaviour) =>
    scaleBehaviourToLease(behaviour, story.workload.ttl, ttl),
  );
  return withLongerLimits(scaled, { forStep: () => 2 * ttl });
};

/**
 * Makes each holder work for the time of `--work`. If the lock renews on demand, its holders extend
 * their leases meanwhile.
 */
export const withHoldTime = (story: Story, holdTime: Millis, renewsOnDemand: boolean): Story => {
  const { steps, workload, recovery } = story;
  const renewal: Extension | undefined = renewsOnDemand
    ? { every: Math.round(workload.ttl / 3), onRefusal: 'stay' }
    : undefined;
  const behaviours = askerNames(workload).map((name): [string, Behaviour] => {
    const behaviour = workload.roles?.[name];
    const extend = behaviour?.extend ?? workload.extend ?? renewal;
    return [name, { ...behaviour, hold: [holdTime, holdTime], ...(extend && { extend }) }];
  });
  // The recovery waits for some grants, and each now takes long. After faults, one grant shows that
  // the lock works again. A story without steps gets one for each contender.
  const grants = Math.min(recovery.grants, steps.length > 0 ? 1 : workload.contenders);
  return {
    ...withLongerLimits(story, {
      forStep: () => 2 * holdTime,
      forRecovery: (grants + 1) * holdTime,
      grants,
    }),
    workload: { ...workload, roles: Object.fromEntries(behaviours) },
  };
};

/**
 * Lets long work last until a rival has entered, if the lock is known not to renew its lease. A
 * rival that backs off may be asleep when the lease ends, and the run would then prove nothing.
 */
export const withLateRival = (story: Story, lock: LockProfile): Story => {
  const { steering, renewal, hasLease, isObserved } = lock;
  const losesLease = steering === 'orders' && renewal === 'none' && hasLease && isObserved;
  if (!losesLease || !isLongWork(story) || story.workload.contract) return story;
  const atMost = longestHold(story) + OVERTIME;
  const steps = story.steps.map((step, index) =>
    index === 0 && step.when.on === 'event' && step.when.type === 'enter'
      ? {
          ...step,
          detain: step.detain ?? ({ gate: 'exit', until: 'another-exit', atMost } as const),
        }
      : step,
  );
  return withLongerLimits({ ...story, steps }, { forStep: () => OVERTIME });
};
