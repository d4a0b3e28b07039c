/**
 * Adapts a story to the user's own lock. Stories are written for a built-in lock, whose lease and
 * renewal the test controls. A custom lock may have a fixed lease, may renew by itself or never,
 * and may send queries that the story did not foresee. Its profile says which.
 */

import { type CustomLock, hasHiddenLease, PREFLIGHT_TTL } from '../../../model/custom-lock.ts';
import { UsageError } from '../../../model/errors.ts';
import { holds } from '../../../model/expectation.ts';
import { fixedLease } from '../../../model/lease.ts';
import { type LockProfile, profileOf } from '../../../model/lock-profile.ts';
import { duration } from '../../../model/phrases.ts';
import {
  type Behaviour,
  DEFAULT_LIMIT,
  hasTrials,
  isLongWork,
  type Recovery,
  type Step,
  type Story,
  type Trigger,
  untilRenewalIsOverdue,
} from '../../../model/scenario.ts';
import { type Millis, nanosToMillis } from '../../../model/time.ts';
import { BACKOFF } from '../../../model/tolerances.ts';
import { ARRANGEMENTS } from '../../../model/topology.ts';
import {
  awaitsPromotion,
  countsAnswers,
  expectsOverrun,
  hasFault,
  injects,
  isExtended,
  mapBehaviours,
  mapSteps,
  waitsFor,
  withoutExtensions,
} from '../../../run/planning/story-steps.ts';
import { READINESS_LIMIT } from '../../../servers/kinds/other/readiness.ts';
import { clientsOf } from '../../../servers/kinds.ts';
import { scaleBehaviourToLease } from './hold-time.ts';
import { withLongerLimits } from './limits.ts';

/** Rewrites a story, which already has the lock's lease, for how the test can direct the lock. */
export type StepAdapter = (story: Story, lock: LockProfile) => Story;

/**
 * Adapts the story in four passes, whose order matters:
 * 1. `withLease` and `forRenewal` fit the story's own times to the lease. Later passes add times
 *    that must not be scaled.
 * 2. `withTolerantSteps` loosens each step. It adds and removes no step.
 * 3. `adaptSteps` rewrites the steps for how the test can direct the lock. It needs the final
 *    triggers and limits.
 * 4. The expected outcome and the recovery come last, since the other passes read or lengthen them.
 * @param requested the lease of `--ttl`
 * @throws UsageError if the lease is too short to be observed
 */
export const forCustomLock = (
  original: Story,
  customLock: CustomLock,
  requested: Millis | undefined,
  scenario: string,
  adaptSteps: StepAdapter,
): Story => {
  const lock = profileOf(customLock);
  const needsDoubleWork =
    lock.leaseInValue && lock.renewal === 'by-itself' && scenario === 'long-work';
  let story = needsDoubleWork ? withDoubleWork(original) : original;
  story = withLease(story, leaseOf(original, customLock, requested), lock.delay);
  story = withMeasuredRenewal(forRenewal(story, lock), customLock.traits.renewsAfter);
  story = withTolerantSteps(story, lock, scenario);
  story = adaptSteps(story, lock);
  return expectedToHold({ ...story, recovery: recoveryOf(story, lock) });
};

/**
 * Doubles the work, for a lock whose lease is in its key's value. No server ends such a lease, so
 * only a waiter that takes over shows that the renewal has stopped. That waiter may count a whole
 * lease from its next look at the key.
 */
const withDoubleWork = (story: Story): Story =>
  mapBehaviours(story, (behaviour) =>
    behaviour.hold
      ? { ...behaviour, hold: [2 * behaviour.hold[0], 2 * behaviour.hold[1]] }
      : behaviour,
  );

/** Applies `--ttl` to a replayed story, which was adapted to its lock in the first run. */
export const withRequestedLease = (
  story: Story,
  customLock: CustomLock,
  requested: Millis | undefined,
): Story =>
  requested === undefined ? story : withLease(story, leaseOf(story, customLock, requested));

/**
 * The shortest lease, in the unit in which its servers count. They round down, so a lease of one
 * second would read as zero.
 */
const MIN_LEASE_UNITS = 3;

/**
 * The lock's fixed lease, or else that of `--ttl`, or else the story's.
 * @throws UsageError if it is too short to be observed
 */
const leaseOf = (
  { workload }: Story,
  customLock: CustomLock,
  requested: Millis | undefined,
): Millis => {
  const { on, traits } = customLock;
  const shortestLease = MIN_LEASE_UNITS * (clientsOf(on)?.leaseStep ?? 1);
  // The test cannot see whether a hidden lease is fixed, so it keeps asking for the preflight's.
  const lease =
    fixedLease(traits) ?? requested ?? (hasHiddenLease(customLock) ? PREFLIGHT_TTL : undefined);
  if (lease !== undefined && lease < shortestLease) {
    throw new UsageError(
      `a lease of ${lease / 1_000} s is too short to observe: ${ARRANGEMENTS[on].words} reports whole seconds`,
      {
        hint: `Use ${shortestLease / 1_000} s or more.`,
      },
    );
  }
  return lease ?? Math.max(shortestLease, workload.ttl);
};

/**
 * Scales the times of a story to the lease of the lock. `delay`: how long the servers block a lock
 * after its session has ended.
 */
export const withLease = (story: Story, ttl: Millis, delay: Millis = 0): Story => {
  const originalTtl = story.workload.ttl;
  const ratio = ttl / originalTtl;
  const scale = (limit: Millis): Millis => Math.round(limit * Math.max(1, ratio)) + delay;
  // A holder that is to outlast its lease also has to wait out the delay.
  const extraDetention = expectsOverrun(story) ? delay : 0;
  // A contender that works for longer than its lease must still do so with the new lease.
  const scaledBehaviour = (behaviour: Behaviour): Behaviour => {
    if (isLongWork(story)) return scaleBehaviourToLease(behaviour, originalTtl, ttl);
    const { hold } = behaviour;
    return hold && hold[0] > originalTtl
      ? { ...behaviour, hold: [scale(hold[0]), scale(hold[1])] }
      : behaviour;
  };
  const scaled = mapBehaviours(
    withLongerLimits({ ...story, workload: { ...story.workload, ttl } }, { scale }),
    scaledBehaviour,
  );
  return mapDetentions(scaled, (atMost) => Math.round(atMost * ratio) + extraDetention);
};

const mapDetentions = (story: Story, change: (atMost: Millis) => Millis): Story =>
  mapSteps(story, (step) =>
    step.detain
      ? { ...step, detain: { ...step.detain, atMost: change(step.detain.atMost) } }
      : step,
  );

/**
 * Adapts a story to whether the lock renews its lease. The test extends a lease only if the lock
 * renews on demand. And it never detains a holder past a lease that nobody renews, since it would
 * cause the overlap itself.
 */
const forRenewal = (
  story: Story,
  { steering, renewal, hasLease, isObserved }: LockProfile,
): Story => {
  const isUnrenewed = steering === 'orders' && renewal !== 'by-itself' && (isObserved || hasLease);
  // If the servers do not show the lease, it was measured by the time that a takeover took. That
  // includes the wait for the waiter's next attempt, so the real lease may be half as long. So
  // `share` is then ignored, and the result stays just below half of the measured lease.
  const shareOfLease = (share: number): Millis =>
    Math.round((isObserved ? share : 0.45) * story.workload.ttl);
  const withShortDetentions = (storyToShorten: Story): Story =>
    mapDetentions(storyToShorten, (atMost) => Math.min(shareOfLease(0.9), atMost));
  const storyExtendsLeases = isExtended(story);
  if (!storyExtendsLeases) return isUnrenewed ? withShortDetentions(story) : story;
  if (renewal === 'on-demand') return story;
  // From here on, the story extends leases on demand, and this lock does not support that.
  const unextended = withoutExtensions(story);
  // A story of long work or of an overrun asks what the holder does at the end of its lease, so its
  // holds must not be shortened.
  if (!isUnrenewed || !hasLease || isLongWork(story) || expectsOverrun(story)) return unextended;
  const longestHold = shareOfLease(0.6);
  return mapBehaviours(withShortDetentions(unextended), (behaviour) =>
    behaviour.hold && behaviour.hold[1] > longestHold
      ? { ...behaviour, hold: [longestHold, longestHold] }
      : behaviour,
  );
};

/** Locks renew after anything from a tenth to four fifths of their lease. */
const withMeasuredRenewal = (story: Story, renewsAfter: number | undefined): Story =>
  mapSteps(story, (step) =>
    step.when.on === 'previous' && step.when.plus === 'renewal'
      ? {
          ...step,
          when: { on: 'previous', plus: untilRenewalIsOverdue(story.workload.ttl, renewsAfter) },
        }
      : step,
  );

/** After a lease has ended, the next contender enters within this time. */
const TAKEOVER_LIMIT: Millis = 3_000;
/** Queries that a lock may send before the one that writes its key. */
const EARLIER_QUERIES = 3;

/**
 * Loosens the steps, so that they allow for what a correct custom lock may do. The changes are
 * independent: each is to another field of the step, or to another kind of step.
 */
const withTolerantSteps = (story: Story, lock: LockProfile, scenario: string): Story => {
  const withholdsRepliesAt = story.steps.findIndex((step) => injects(step, 'holdsReplies'));
  const cutsReplicationAt = story.steps.findIndex((step) => injects(step, 'cutsReplication'));
  const slowsDiskAt = story.steps.findIndex(
    (step) => 'inject' in step && step.inject.kind === 'slow-disk',
  );
  // For a story that withholds replies: how long each is withheld, how long to wait for the lock's
  // key, and why the run is skipped if no key comes.
  const atMost = story.workload.ttl + TAKEOVER_LIMIT;
  const limit = DEFAULT_LIMIT + EARLIER_QUERIES * atMost;
  const skipReason = `${scenario} delays all replies, and the lock wrote no key within ${duration(limit)}. It probably sends several requests before that`;
  return mapSteps(story, ({ landsWithin, losesKey, ...step }, index): Step => {
    const { when } = step;
    const follows = (earlierIndex: number): boolean => earlierIndex >= 0 && index > earlierIndex;
    return {
      ...step,
      // If replies were withheld for good, a lock that sends another query first would never write
      // its key. So each reply does arrive, but too late for the lease.
      ...(index === withholdsRepliesAt &&
        'inject' in step && { inject: { ...step.inject, atMost } }),
      ...(follows(withholdsRepliesAt) &&
        when.on === 'key' &&
        when.state === 'present' && { limit, leftOut: skipReason }),
      // A story that is also meant for locks without a lease waits until a contender has been
      // refused several times. But a program may ask seldom, and need not report refusals. If its
      // lock has a lease, the step waits for that contender's exit instead.
      ...(lock.hasLease &&
        story.expectOf?.session &&
        countsAnswers(when) && { when: exitOf(when) }),
      // Some locks refuse every contender while no replica has their key. `refusable` lets the
      // story go on then, and the primary dies without a holder.
      ...(follows(cutsReplicationAt) && waitsFor(step, 'enter') && { refusable: true }),
      // Likewise, a lock that sends WAITAOF may rightly give up while the disk is slow.
      ...(lock.waitsForDisk &&
        follows(slowsDiskAt) &&
        waitsFor(step, 'enter') && { refusable: true, atLatest: step.atLatest ?? DEFAULT_LIMIT }),
      // `landsWithin` demands that the fault comes soon after the query. A lock that waits until
      // its key is durable may take longer, and that wait is how it survives the fault.
      ...(landsWithin !== undefined && !lock.waitsUntilDurable && { landsWithin }),
      // `losesKey` demands that a restart loses the key. A durable or permanent key may still be
      // there, even in a run that has tested the lock.
      ...(losesKey && !lock.waitsUntilDurable && !lock.staysWhenFree && { losesKey }),
    };
  });
};

const exitOf = (when: Trigger): Trigger => ({
  on: 'event',
  type: 'exit',
  ...('by' in when && { by: when.by }),
});

/** A waiter that backs off makes its next attempt within this time. */
const NEXT_ATTEMPT: Millis = nanosToMillis(BACKOFF) + 1_000;

/** Gives the lock enough time to work again after the faults. */
const recoveryOf = (story: Story, { isObserved }: LockProfile): Recovery => {
  const { recovery, expect } = story;
  // The limit must allow for a waiter that backs off. That minimum does not apply if the lock is
  // expected to stay blocked, or if the story consists of trials.
  const shortestLimit = expect.kind === 'unavailable' || hasTrials(story) ? 0 : NEXT_ATTEMPT;
  // A server of an unknown kind counts as restarted when it answers a health check, and may serve
  // its clients only later. With `unhealed`, the recovery comes before any restart.
  const restartTime =
    !isObserved && !recovery.unhealed && hasFault(story, 'stopsNode') ? READINESS_LIMIT : 0;
  return { ...recovery, within: Math.max(shortestLimit, recovery.within) + restartTime };
};

/**
 * A custom lock is expected to survive the story, unless no lock could work in it. With fencing
 * tokens, the story's violations are allowed but not required. A story of trials keeps its own
 * expectation. `expectOf` and `options` are dropped, since they are for built-in locks.
 */
const expectedToHold = ({ expectOf: _, options: __, ...story }: Story): Story => {
  const { workload, expect } = story;
  if (expect.kind === 'unavailable' || hasTrials(story)) return story;
  if (!workload.fenced || expect.kind !== 'violations') {
    return { ...story, expect: holds('nothing else is known of it') };
  }
  return {
    ...story,
    expect: { ...expect, required: [], allowed: [...expect.required, ...expect.allowed] },
  };
};

/**
 * A client that is blocked in its acquire, as Redisson's is, may not ask the new primary before the
 * old lease has ended. So a new contender joins after the promotion, as new requests do in a real
 * service.
 */
export const withNewcomer = (story: Story): Story => {
  const { steps, workload } = story;
  const promotionIndex = steps.findIndex(awaitsPromotion);
  if (promotionIndex === -1) return story;
  // A story that was shrunk from a run has its newcomer already.
  if (steps.some((step) => step.name === 'newcomer')) return story;
  const name = `c${workload.contenders + 1}`;
  return {
    ...story,
    workload: {
      ...workload,
      contenders: workload.contenders + 1,
      waiting: [...(workload.waiting ?? []), name],
    },
    steps: steps.toSpliced(promotionIndex + 1, 0, {
      name: 'newcomer',
      when: { on: 'previous' },
      let: [name],
    }),
  };
};
