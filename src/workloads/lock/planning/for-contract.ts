/**
 * Adapts a story, which is written for a mutex, to the lock's contract.
 *
 * For example, a story in which c2 must wait for c1 would prove nothing about a semaphore with
 * three permits. So two companions take the other permits.
 */

import { contractInWords, isMutex, MUTEX } from '../../../model/contract.ts';
import { UsageError } from '../../../model/errors.ts';
import type { LockDefinition } from '../../../model/lock.ts';
import { profileOf, steeringOf } from '../../../model/lock-profile.ts';
import { LONGEST_AWAITED_PERIOD, lateTimerOf, type Period } from '../../../model/period.ts';
import {
  type Behaviour,
  contenderNames,
  hasTrials,
  type Step,
  type Story,
} from '../../../model/scenario.ts';
import type { Contract } from '../../../model/stored/contract.ts';
import type { Millis } from '../../../model/time.ts';
import {
  injects,
  isExtended,
  losesLockInFailover,
  mapSteps,
  namesContenders,
  waitsFor,
  withoutExtensions,
} from '../../../run/planning/story-steps.ts';
import { holdsAwaited, withLongerLimits } from './limits.ts';

/**
 * The lock's own contract, overridden by that of the story, and then by that of the command line.
 * @throws UsageError if they ask a built-in lock for a promise that it does not make
 */
export const contractOf = (
  lock: LockDefinition,
  requested: Contract | undefined,
  storyContract?: Contract,
): Contract => {
  const { contract: ownContract = MUTEX } = lock;
  const asked = { ...storyContract, ...requested };
  if (!lock.customLock && Object.keys(asked).some((promise) => !(promise in ownContract))) {
    throw new UsageError(
      `the lock ${lock.name} is ${contractInWords(ownContract)}, not ${contractInWords(asked)}`,
      {
        hint: '`npx redlock-chaos list` shows a built-in lock for each promise.',
      },
    );
  }
  return { ...ownContract, ...asked };
};

/**
 * A story may kill a holder between two renewals, once another contender has asked. Many custom
 * locks cannot be directed that precisely. But the story is too important to skip for a semaphore
 * or periodic work, where a dead holder is what loses a permit or a period. So the holder of such a
 * lock is killed as soon as it enters.
 */
export const withDeathAtEntry = (
  story: Story,
  { permits, oncePer }: Contract,
  { customLock }: LockDefinition,
): Story => {
  const lastStep = story.steps.at(-1);
  if (!customLock || !(permits || oncePer) || !lastStep) return story;
  const killsRenewingHolder = injects(lastStep, 'killsContender') && isExtended(story);
  if (!killsRenewingHolder) return story;
  const { steering, renewal } = profileOf(customLock);
  const canPlayOriginal =
    steering === 'orders' && (renewal === 'on-demand' || renewal === 'by-itself');
  if (canPlayOriginal) return story;
  const rivals = ['c2', 'c3'];
  const { workload } = withoutExtensions(story);
  const steps: Step[] = [
    { ...lastStep, when: { on: 'event', type: 'enter', by: 'c1' } },
    { name: 'rivals', when: { on: 'previous' }, let: rivals },
  ];
  return {
    ...story,
    steps,
    workload: { ...workload, contenders: 1 + rivals.length, waiting: rivals },
  };
};

/**
 * A story that already has a contract is not adapted again. It is a replay, or was written for that
 * contract.
 */
export const forContract = (
  story: Story,
  contract: Contract,
  { customLock }: LockDefinition,
): Story => {
  if (isMutex(contract)) return story;
  const { permits, readWrite, leader, oncePer } = contract;
  let adapted: Story = { ...story, workload: { ...story.workload, contract } };
  if (story.workload.contract) return adapted;
  if (permits) {
    adapted = withCompanions(adapted, permits, steeringOf(customLock?.traits) === 'orders');
  }
  if (readWrite) adapted = withReaders(adapted);
  if (permits || readWrite) adapted = withWholeLeases(adapted);
  if (leader) adapted = withSlowHandovers(adapted);
  if (oncePer) adapted = withTimers(adapted, oncePer);
  return adapted;
};

/** The next contender has taken over this long after a lease has ended. */
const TAKEOVER_TIME: Millis = 3_000;

/** Whether the step waits for another contender to get the key that the present holder has. */
const awaitsTakeover = ({ when }: Step): boolean => when.on === 'event' && when.held === true;

const withBehaviours = (
  story: Story,
  names: readonly string[],
  change: (index: number) => Behaviour,
): Story => {
  const { roles: behaviours = {} } = story.workload;
  const changed = names.map((name, index) => [name, { ...behaviours[name], ...change(index) }]);
  return {
    ...story,
    workload: { ...story.workload, roles: { ...behaviours, ...Object.fromEntries(changed) } },
  };
};

/**
 * Adds one contender, a *companion*, for each permit beyond the first. Where a step waits for a
 * holder, they fill the semaphore while that holder is inside, so that the story's own contenders
 * compete for one permit. Elsewhere they simply contend.
 * @param takesOrders only then can the test fill the semaphore
 */
const withCompanions = (story: Story, permits: number, takesOrders: boolean): Story => {
  const { contenders, waiting = [], roles: behaviours } = story.workload;
  const allContenders = contenderNames(contenders + permits - 1);
  const companions = allContenders.slice(contenders);
  const workload = { ...story.workload, contenders: allContenders.length };
  const firstEntry = story.steps.find((step) => waitsFor(step, 'enter'));
  const accompanied = {
    ...story,
    workload: { ...workload, companions, waiting: [...waiting, ...companions] },
  };
  // A trial directs every contender itself, including the companions.
  if (takesOrders && hasTrials(story)) return accompanied;
  if (!takesOrders || firstEntry?.when.on !== 'event') return { ...story, workload };
  // The companions copy two settings of the awaited holder. With `connects` they connect as late as
  // it does, and so reach the same server. With `extend` they keep their leases for as long.
  const { extend, connects } = behaviours?.[firstEntry.when.by ?? ''] ?? {};
  if (!extend && !connects) return accompanied;
  return withBehaviours(accompanied, companions, () => ({
    ...(extend && { extend }),
    ...(connects && { connects }),
  }));
};

/**
 * Chooses the readers of a read-write lock. Stories aim their faults at c1, and need it to conflict
 * with all others, so only c1 reads. If a story names no contender, every second one reads.
 */
const withReaders = (story: Story): Story => {
  const everySecondContender = contenderNames(story.workload.contenders).filter(
    (_, index) => index % 2 === 0,
  );
  return withBehaviours(
    story,
    namesContenders(story) || hasTrials(story) ? ['c1'] : everySecondContender,
    () => ({
      shared: true,
    }),
  );
};

/**
 * A step may wait for another contender to take over the holder's key. But with several holders,
 * that contender may use a free permit, which shows no takeover. So such a step waits for a whole
 * lease instead.
 */
const withWholeLeases = (story: Story): Story =>
  mapSteps(story, (step) =>
    awaitsTakeover(step)
      ? { ...step, when: { on: 'previous', plus: story.workload.ttl + TAKEOVER_TIME } }
      : step,
  );

/**
 * Adds `perHold` to the time limit of a step for each hold that it waits for. The same goes for the
 * recovery, in which the lock must be granted `grants` times.
 */
const withTimeForHolds = (story: Story, perHold: Millis, grants: number): Story =>
  withLongerLimits(story, {
    // A hold may be under way when a step begins to count events.
    forStep: (step) => perHold * (holdsAwaited(step, story) + Number(step.when.on === 'event')),
    forRecovery: (grants + 1) * perHold,
    grants,
  });

/** A leader's hold, or term, is lengthened to a quarter of its lease, but to no more than this. */
const LONGEST_TERM: Millis = 1_000;

/**
 * A leader that does not release its lock keeps the others out for a lease, so each change of
 * leader takes that long. The old leader would also win again at once. In a story without steps it
 * therefore pauses until another has taken over.
 */
const withSlowHandovers = (story: Story): Story => {
  const { workload, steps } = story;
  const handover = workload.ttl + TAKEOVER_TIME;
  const slower = withTimeForHolds(story, handover, Math.min(2, story.recovery.grants));
  // There are only a few terms, so each must last long enough for the other contenders to ask.
  const term = Math.max(workload.hold[1], Math.min(LONGEST_TERM, workload.ttl / 4));
  return steps.length > 0
    ? slower
    : { ...slower, workload: { ...workload, hold: [term, term], think: [handover, handover] } };
};

/** The longest time between the timers of two contenders. */
const TIMER_SKEW: Millis = 200;
/** Enough periods to see one that is skipped. */
const PERIODS_SEEN = 4;

/**
 * Gives each contender a timer for periodic work. Each timer fires a little later than the one
 * before, and all within the first part of the period. A failover takes longer than that. So in its
 * story the last timer fires in the middle of the period, and asks the new primary for work that
 * the old one has granted. If a story names no contender, the first two timers fire together, as
 * cron's do.
 */
const withTimers = (story: Story, period: Period): Story => {
  const { length } = period;
  const names = contenderNames(story.workload.contenders);
  const skew = Math.min(TIMER_SKEW, Math.floor((0.8 * length) / names.length));
  // The next job may use a new key for its own period, so steps wait for an entry on any key.
  const storyOnAnyKey = mapSteps(story, (step) =>
    awaitsTakeover(step) ? { ...step, when: { on: 'event', type: 'enter' } } : step,
  );
  const lateIndex = losesLockInFailover(story) ? names.length - 1 : undefined;
  // With an offset of 1, the timers fire at 0, 0, skew, 2 * skew, and so on.
  const twinOffset = Number(names.length > 2 && !namesContenders(story));
  const timed = withBehaviours(storyOnAnyKey, names, (index) => ({
    timer: index === lateIndex ? lateTimerOf(period) : Math.max(0, index - twinOffset) * skew,
  }));
  if (length > LONGEST_AWAITED_PERIOD) {
    // The run cannot wait for a second period, so it sees only one grant.
    return { ...timed, recovery: { ...story.recovery, grants: 1 } };
  }
  return withTimeForHolds(timed, length, Math.min(PERIODS_SEEN, story.recovery.grants));
};
