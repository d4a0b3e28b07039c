/**
 * Decides whether a story can say anything about a custom lock. It is a table of needs. Each says
 * which stories have the need, which locks meet it, and what to tell the user otherwise. The first
 * unmet need is the reason to skip the story. For example, a story that waits for a lease to end is
 * skipped for a lock that has none.
 */

import { effectsOf } from '../../../../model/fault-kinds.ts';
import { type LockProfile, profileOf } from '../../../../model/lock-profile.ts';
import { needsWorkAddress, type Objection } from '../../../../model/objection.ts';
import {
  faultsOf,
  type LockFeature,
  longestHold,
  type Step,
  type Story,
  type Trigger,
} from '../../../../model/scenario.ts';
import {
  aimsAtVotes,
  countsAnswers,
  expectsOverrun,
  faultsOfSteps,
  hasFault,
  injects,
  isExtended,
  keptBy,
  leasesAwaited,
  letsIn,
} from '../../../../run/planning/story-steps.ts';
import type { Rule } from './rule.ts';

interface Need {
  readonly appliesTo: (story: Story) => boolean;
  readonly isMetBy: (lock: LockProfile) => boolean;
  /** Completes a sentence that begins with the scenario's name. An `Objection` can add a hint. */
  readonly reason: string | ((lock: LockProfile, story: Story) => string | Objection);
}

/** Adds the advice to call WORK_URL during the work, unless the program does that already. */
const withWorkAddressHint =
  (why: string) =>
  ({ steering }: LockProfile): Objection =>
    steering === 'work-address' ? { why } : needsWorkAddress(why);

const declares =
  (feature: LockFeature) =>
  ({ needs = [] }: Story): boolean =>
    needs.includes(feature);

/** Features of the lock that cannot be read from the steps, so a story lists them in `needs`. */
const FEATURE_NEEDS: readonly Need[] = [
  {
    appliesTo: declares('gives-up'),
    isMetBy: (lock) => lock.givesUp,
    reason: 'needs a lock that gives up waiting, and yours goes on waiting',
  },
  {
    appliesTo: declares('queue'),
    isMetBy: (lock) => lock.queues,
    reason: 'needs a queue, and your lock has none',
  },
  {
    appliesTo: declares('key'),
    isMetBy: (lock) => lock.isObserved,
    reason: "aims its faults at the queries about the lock's key, and the servers show no such key",
  },
  {
    appliesTo: declares('WAIT'),
    isMetBy: (lock) => lock.waitsForReplicas,
    reason: 'needs a lock that waits for replicas, and yours sends no WAIT',
  },
];

const UNSYNCED_KEY_NEED: Need = {
  appliesTo: (story) =>
    faultsOf(story).some(
      (fault) => fault.kind === 'kill' && fault.lose !== undefined && fault.lose !== 'everything',
    ),
  isMetBy: (lock) => !lock.waitsForDisk,
  reason: 'loses a write that was not yet on the disk, and your lock waits for that with WAITAOF',
};

/** Only a service needs a witness, since it does not report its holds. */
const isService = ({ witness }: LockProfile): boolean => witness !== undefined;

/** Whether a holder must outlast its first lease by working, because no fault stalls it. */
const needsLongWork = (story: Story): boolean =>
  (longestHold(story) > story.workload.ttl || isExtended(story)) &&
  !hasFault(story, 'stallsHolder');

/** Whether the reply to an acquire is held back, and the contender lives to receive it. */
const delaysGrant = (story: Story): boolean =>
  hasFault(story, 'holdsReplies') && !hasFault(story, 'killsContender');

const WORK_NEEDS: readonly Need[] = [
  // The story can lengthen the work of any lock but a service's. A service fits only if its
  // `usualHold` outlasts its lease.
  {
    appliesTo: needsLongWork,
    isMetBy: (lock) =>
      !isService(lock) || lock.usualHold > (lock.fixedLease ?? Number.POSITIVE_INFINITY),
    reason: withWorkAddressHint(
      'needs work that takes longer than the lease, and the holds of this service are shorter',
    ),
  },
  // With the witness `requests`, the test infers the holds from the service's queries alone.
  {
    appliesTo: delaysGrant,
    isMetBy: (lock) => lock.witness !== 'requests',
    reason:
      'tests whether a late grant is used, and requests do not show that: let the service log its holds',
  },
];

/**
 * Whether holders renew their lease during a fault. Without a fault, a story with renewals tests
 * whether the lock renews at all.
 */
export const extendsInFault = (story: Story): boolean =>
  isExtended(story) && faultsOfSteps(story).length > 0;

const noRenewalObjection = (lock: LockProfile): Objection => {
  if (isService(lock)) {
    return withWorkAddressHint(
      'needs a lock that renews its lease, and its holds are too short to show a renewal',
    )(lock);
  }
  return {
    why: 'needs a lock that renews its lease, and yours was not seen to',
    inShort: 'needs a lock that renews its lease',
  };
};

/** Whether a step waits for a renewal, with no time (`atLatest`) at which it begins anyway. */
const awaitsRenewal = ({ steps }: Story): boolean =>
  steps.some(
    ({ when, atLatest }) => when.on === 'event' && when.f === 'extend' && atLatest === undefined,
  );

/** Whether a holder can keep the lock for as long as it works. */
const canHoldIndefinitely = ({ hasLease, renewal }: LockProfile): boolean =>
  !hasLease || renewal !== 'none';

const LEASE_NEEDS: readonly Need[] = [
  // Holders renew during a fault other than SIGTERM. A lock that never renews still fits if it
  // takes orders, since its holder can then be told to leave before its lease ends.
  {
    appliesTo: (story) => extendsInFault(story) && !hasFault(story, 'terminates'),
    isMetBy: (lock) => canHoldIndefinitely(lock) || lock.steering === 'orders',
    reason: noRenewalObjection,
  },
  // The story depends on a renewal. Only a lock that takes orders is skipped for lacking one.
  {
    appliesTo: (story) => declares('renewal')(story) || awaitsRenewal(story),
    isMetBy: (lock) => canHoldIndefinitely(lock) || lock.steering !== 'orders',
    reason: noRenewalObjection,
  },
  // A story with `expectOf.session` says what to expect of a lock without a lease, so it fits one.
  {
    appliesTo: (story) => leasesAwaited(story) > 0 && !story.expectOf?.session,
    isMetBy: (lock) => lock.hasLease,
    reason: 'waits for a lease to end, and this lock has none: it stays until it is released',
  },
  {
    appliesTo: ({ steps }) =>
      steps.some(({ when }) => when.on === 'key' && when.state === 'absent'),
    isMetBy: (lock) => !lock.leaseInValue,
    reason: 'waits for a key to expire, and this lock keeps its lease in the value of its key',
  },
  // The holder is meant to work beyond its lease without any fault. That tests the holder and not
  // the lock, so every custom lock skips it.
  {
    appliesTo: (story) =>
      expectsOverrun(story) &&
      !story.steps.some(
        (step) => injects(step, 'stallsHolder') || injects(step, 'closesConnections'),
      ),
    isMetBy: () => false,
    reason: 'tests a holder that works for longer than its lease, not the lock',
  },
];

const LOG_NAMES_KEY = 'must watch the key of the lock, and only the log of this service names it';

const VISIBILITY_NEEDS: readonly Need[] = [
  {
    appliesTo: (story) => faultsOf(story).some(aimsAtVotes),
    isMetBy: (lock) => lock.steering === 'orders',
    reason: 'must know which servers granted the lock, which this program does not record',
  },
  {
    appliesTo: ({ steps }) => steps.some(({ when }) => when.on === 'key'),
    isMetBy: (lock) => lock.hasKnownKey,
    reason: ({ steering }) =>
      steering === 'gates' ? LOG_NAMES_KEY : 'waits for a key whose name it must know',
  },
  {
    appliesTo: ({ steps }) => steps.some(({ losesKey }) => losesKey),
    isMetBy: (lock) => lock.hasKnownKey,
    reason: ({ steering }) =>
      steering === 'gates'
        ? LOG_NAMES_KEY
        : 'must see that a key is lost, and this program does not record its keys on the servers',
  },
  {
    appliesTo: (story) => faultsOfSteps(story).some(aimsAtVotes),
    isMetBy: (lock) => !lock.isGrantedByLeader,
    reason: 'needs to know which server granted the lock, and here all of them have its key',
  },
];

/** Whether the test decides when each contender asks for the lock, and sees the answers. */
const steersAttempts = ({ steering }: LockProfile): boolean =>
  steering === 'orders' || steering === 'gates';

/**
 * These events are recorded for every lock. The others, such as a refused acquire, are recorded
 * only if the test steers the attempts.
 */
const EVENTS_OF_HOLDS = ['enter', 'exit', 'death', 'started'];
const isAboutAttempts = (when: Trigger): boolean =>
  when.on === 'event' && !EVENTS_OF_HOLDS.includes(when.type);

const UNRECORDED_EVENTS = withWorkAddressHint('waits for events that this program does not record');

/**
 * Whether the step needs running contenders to stop asking for the lock. A step on `gate` begins
 * only when all contenders have paused before their next attempt.
 */
const stopsAttempts = (step: Step, index: number, contenders: number): boolean => {
  if (step.when.on !== 'gate') return 'keep' in step;
  // In the first step, contenders can be held back before their first query instead. That works
  // only if the step lets at least one of them go on.
  return index > 0 || keptBy(step).length === contenders;
};

const STEERING_NEEDS: readonly Need[] = [
  // A step waits for an event of an attempt. The next need decides instead if the step only counts
  // finished attempts, and the story also fits locks without a lease.
  {
    appliesTo: ({ steps, expectOf }) =>
      steps.some(
        ({ when }) => isAboutAttempts(when) && !(expectOf?.session && countsAnswers(when)),
      ),
    isMetBy: steersAttempts,
    reason: UNRECORDED_EVENTS,
  },
  // For a lock with a lease, a step that counts answers is rewritten to wait for the next holder.
  {
    appliesTo: ({ steps }) => steps.some(({ when }) => countsAnswers(when)),
    isMetBy: (lock) => steersAttempts(lock) || lock.hasLease,
    reason: UNRECORDED_EVENTS,
  },
  {
    appliesTo: ({ steps }) =>
      steps.some((step) => 'keep' in step || (letsIn(step) && step.when.on !== 'previous')),
    isMetBy: steersAttempts,
    reason: withWorkAddressHint(
      'decides which contender asks for the lock when, and this program decides that itself',
    ),
  },
  // A step comes a fixed time after the previous one has let a contender ask. The program may still
  // be starting then, and the test could not see that.
  {
    appliesTo: ({ steps }) =>
      steps.some(
        ({ when }, index) =>
          when.on === 'previous' && typeof when.plus === 'number' && letsIn(steps[index - 1]),
      ),
    isMetBy: steersAttempts,
    reason:
      'gives each contender a moment to ask for the lock, and this program does not record whether it has asked',
  },
  // A step needs the contenders to stop asking. A program whose attempts cannot be steered fits
  // anyway, since its story is rewritten to count holds instead.
  {
    appliesTo: ({ steps, workload }) =>
      steps.some((step, index) => stopsAttempts(step, index, workload.contenders)),
    isMetBy: (lock) => lock.fallsIdle || !steersAttempts(lock),
    reason: 'needs instances that fall idle, and this service has work of its own',
  },
];

/** The first fault that works from inside a contender's process, such as a blocked event loop. */
const faultInProcess = (story: Story) =>
  faultsOfSteps(story).find(({ kind }) => effectsOf(kind).needsOwnProcess);

const MAY_EXIT = 'leaves no server that could grant the lock, and a program may exit then';

/**
 * Needs that only a module meets for certain. It runs inside the test's contender process, whereas
 * a program has a process of its own.
 */
const PROCESS_NEEDS: readonly Need[] = [
  // The story makes the lock unavailable. A program fits if its queries to a dead server fail at
  // once, as on Redis.
  {
    appliesTo: ({ expect }) => expect.kind === 'unavailable',
    isMetBy: (lock) => lock.isInProcess || lock.failsFast,
    reason: MAY_EXIT,
  },
  // A program whose queries fail at once still fits only if every fault kills a server
  // (`losesKeys`).
  {
    appliesTo: (story) =>
      story.expect.kind === 'unavailable' &&
      faultsOfSteps(story).some(({ kind }) => !effectsOf(kind).losesKeys),
    isMetBy: (lock) => lock.isInProcess,
    reason: MAY_EXIT,
  },
  {
    appliesTo: declares('module'),
    isMetBy: (lock) => lock.isInProcess,
    reason: 'has a contender that connects late, and a program connects by itself',
  },
  {
    appliesTo: ({ workload }) =>
      Object.values(workload.roles ?? {}).some(({ connects }) => connects === 'late'),
    isMetBy: (lock) => lock.steering === 'orders',
    reason: 'starts an instance late, and must decide when that asks for the lock',
  },
  {
    appliesTo: (story) => faultInProcess(story) !== undefined,
    isMetBy: (lock) => lock.isInProcess,
    reason: (_, story) =>
      `has the fault ${faultInProcess(story)?.kind}, which would hit the contender and not its program`,
  },
];

const NEEDS = [
  ...FEATURE_NEEDS,
  UNSYNCED_KEY_NEED,
  ...WORK_NEEDS,
  ...LEASE_NEEDS,
  ...VISIBILITY_NEEDS,
  ...STEERING_NEEDS,
  ...PROCESS_NEEDS,
];

/**
 * Objects with the first need that the lock does not meet. A replay has passed this check before.
 */
export const needsMetByCustomLock: Rule = ({ story, lock, topology, isReplay }) => {
  if (isReplay || !lock.customLock) return undefined;
  const profile = profileOf({ ...lock.customLock, on: topology });
  const { reason } =
    NEEDS.find(({ appliesTo, isMetBy }) => appliesTo(story) && !isMetBy(profile)) ?? {};
  const objection = typeof reason === 'function' ? reason(profile, story) : reason;
  return typeof objection === 'string' ? { why: objection } : objection;
};
