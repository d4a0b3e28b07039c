/** Rules for what a story needs from any lock, and from a custom lock. */

import { SOUND_LOCKS } from '../../../locks/built-in/catalogue.ts';
import { type CustomLock, hasLease, isSelfDriven } from '../../../model/custom-lock.ts';
import { effectsOf } from '../../../model/fault-kinds.ts';
import { duration } from '../../../model/phrases.ts';
import { askerNames, type FaultSpec, faultsOf, type LockFeature, type Step, type Story, type Trigger } from '../../../model/scenario.ts';
import { isSteered } from '../../../model/service.ts';
import { ARRANGEMENTS, can } from '../../../model/topology.ts';
import { SIBLING, VICTIM } from '../../../model/trial.ts';
import { mayRenew } from '../for-custom-lock.ts';
import { unfitForService, unfitForSteering } from '../for-service.ts';
import { countsAnswers, expectsOverrun, injects, isExtended, leasesAwaited } from '../story-steps.ts';
import type { Rule } from './rule.ts';

export const suitableForLock: Rule = ({ story, lock, holdTime }) => {
  const [limit] = story.thresholds ?? [];
  if (holdTime !== undefined && limit !== undefined)
    return {
      why: `has the limit "${limit}", and work of ${duration(holdTime)} would miss it`,
      hint: 'Leave out --work, or this scenario.',
    };
  if (story.workload.fenced && !lock.fenced) {
    const fenced = SOUND_LOCKS.filter((one) => one.fenced).map(({ name }) => name);
    return { why: `checks fencing tokens, and the lock ${lock.name} gives no fencing token`, hint: `Locks that do: ${fenced.join(', ')}.` };
  }
  const trials = story.steps.flatMap((step) => ('trial' in step ? [step.trial] : []));
  if (trials.length > 0 && story.workload.contenders < 2) return { why: 'has a trial, which needs two contenders' };
  if (trials.some(({ sibling }) => sibling) && !askerNames(story.workload).includes(SIBLING))
    return { why: `has a trial with ${SIBLING}`, hint: `Give ${VICTIM} a role with askers: 2.` };
  if (trials.some(({ phase }) => (phase === 'working') !== isSelfDriven(lock.customLock?.traits)))
    return {
      why: isSelfDriven(lock.customLock?.traits)
        ? 'directs each move of the contenders, and this program decides them itself'
        : 'has a trial in the phase `working`, which is for programs with work of their own',
    };
  if (lock.stores === 'compare' && story.steps.length > 0)
    return {
      why: `needs a holder to disturb, and ${lock.name} is an optimistic lock without holders`,
      hint: 'Choose a scenario without steps, such as lost-update.',
    };
  return undefined;
};

/** Only a custom lock can have several askers, or cancel an operation. */
export const supportedByAskers: Rule = ({ story, lock }) => {
  const { askers = 1, cancels } = lock.customLock?.traits ?? {};
  const wanted = Math.max(1, ...Object.values(story.workload.roles ?? {}).map((role) => role.askers ?? 1));
  if (wanted > askers)
    return {
      why: `needs ${wanted} askers in one process, and the lock ${lock.name} has ${askers}`,
      hint: 'Use a module, or a program whose threads print `try KEY as=1`, `try KEY as=2`, …',
    };
  if (!cancels && faultsOf(story).some(({ kind }) => effectsOf(kind).cancels))
    return {
      why: `cancels an acquire or a release, which the lock ${lock.name} does not support`,
      hint: 'Use a module whose functions take a signal, or a program that prints `try KEY cancellable`.',
    };
  return undefined;
};

export const suitableForCustomLock: Rule = ({ story, lock, topology, isReplay }) => {
  if (isReplay || !lock.customLock) return undefined;
  const customLock = { ...lock.customLock, on: topology };
  const why = [missingFeature, unfitForService, unfitLease, unfitForJobs, unknownVotes, unfitForProgram]
    .map((check) => check(story, customLock))
    .find(Boolean);
  return why === undefined ? undefined : { why };
};

/** The objection, which follows the scenario's name. */
type Check = (story: Story, customLock: CustomLock) => string | undefined;

const faultsOfSteps = ({ steps }: Story): FaultSpec[] => steps.flatMap((step) => ('inject' in step ? [step.inject] : []));

/** The fault aims at the servers that granted a lock. */
const targetsVotes = (fault: FaultSpec): boolean => [fault['nodes'], fault['from']].flat().some((name) => /\bvotes?\b/.test(String(name)));

/** The preflight finds these features. Renewal shows only in the run. */
const missingFeature: Check = ({ needs = [] }, { traits }) => {
  const objections: Readonly<Record<LockFeature, string | undefined>> = {
    'gives-up': traits.givesUp ? undefined : 'needs a lock that gives up waiting, and yours goes on waiting',
    // The preflight does not fill a semaphore, so it sees none of its waiters.
    queue: traits.queues || traits.contract?.permits ? undefined : 'needs a queue, and your lock has none',
    WAIT: traits.waitsForReplicas ? undefined : 'needs a lock that waits for replicas, and yours sends no WAIT',
    renewal: undefined,
  };
  return needs.map((feature) => objections[feature]).find(Boolean);
};

const unfitLease: Check = (story, customLock) => {
  const { traits, on } = customLock;
  const lasts = !hasLease(traits) || traits.extends || traits.renews || mayRenew(story, customLock);
  // Without a fault, the story tests whether the lock renews its lease at all.
  if (isExtended(story) && faultsOfSteps(story).length > 0 && !lasts)
    return can(on, 'protocol')
      ? 'needs a lock that renews its lease on request: a module with `extend`'
      : 'needs a lock that renews its lease, and yours does not';
  // Stories with an expectation for sessions also fit locks without a lease.
  if (!hasLease(traits) && leasesAwaited(story) > 0 && !story.expectOf?.session)
    return 'waits for a lease to end, and this lock has none: it stays until it is released';
  if (traits.leaseInValue && story.steps.some(({ when }) => when.on === 'key' && when.state === 'absent'))
    return 'waits for a key to expire, and this lock keeps its lease in the value of its key';
  if (expectsOverrun(story) && !story.steps.some((step) => injects(step, 'stallsHolder')))
    return 'tests a holder that works for longer than its lease, not the lock';
  return undefined;
};

/** Events that programs with their own jobs record. */
const JOB_EVENTS = ['enter', 'exit', 'death', 'started'];

const letsIn = (step: Step | undefined): boolean => step !== undefined && 'let' in step && step.let.length > 0;

/** The test can neither delay the attempts of a program with its own jobs, such as a queue worker, nor detain it. */
const unfitForJobs: Check = (story, { traits }) => {
  const { steps } = story;
  if (!isSelfDriven(traits)) return undefined;
  if (faultsOf(story).some(targetsVotes)) return 'must know which servers granted the lock, which this program does not record';
  const { service } = traits;
  if (service && isSteered(service)) return unfitForSteering(story, service);
  if (steps.some(({ when }) => when.on === 'key')) return 'waits for a key whose name it must know';
  if (steps.some(({ losesKey }) => losesKey))
    return 'must see that a key is lost, and this program does not record its keys on the servers';
  // With a lease, a story for sessions waits for the next holder, and not for refusals.
  const isReplaced = (when: Trigger): boolean => hasLease(traits) && story.expectOf?.session !== undefined && countsAnswers(when);
  if (steps.some(({ when }) => when.on === 'event' && !JOB_EVENTS.includes(when.type) && !isReplaced(when)))
    return 'waits for events that this program does not record. Let its work request $WORK_URL/KEY instead';
  if (steps.some((step) => 'keep' in step || (letsIn(step) && step.when.on !== 'previous')))
    return 'decides which contender asks for the lock when, and this program decides that itself. Let its work request $WORK_URL/KEY instead';
  // The program may still be starting, and the test could not see that.
  if (steps.some(({ when }, index) => when.on === 'previous' && typeof when.plus === 'number' && letsIn(steps[index - 1])))
    return 'gives each contender a moment to ask for the lock, and this program does not record whether it has asked';
  return undefined;
};

const unknownVotes: Check = (story, { on }) => {
  const { grants, needs } = ARRANGEMENTS[on];
  if (grants !== 'one' || needs !== 'majority' || !faultsOfSteps(story).some(targetsVotes)) return undefined;
  return 'needs to know which server granted the lock, and here all of them have its key';
};

const unfitForProgram: Check = (story, { source, on }) => {
  if (source.kind === 'module') return undefined;
  const faults = faultsOfSteps(story);
  // Clients of a dead Redis get an error at once. Clients of other servers wait, or exit.
  if (story.expect.kind === 'unavailable' && !(can(on, 'redis') && faults.every(({ kind }) => effectsOf(kind).losesKeys)))
    return 'leaves no server that could grant the lock, and a program may exit then';
  if (Object.values(story.workload.roles ?? {}).some(({ connects }) => connects === 'late'))
    return 'has a contender that connects late, and a program connects by itself';
  const fault = faults.find(({ kind }) => effectsOf(kind).needsOwnProcess);
  return fault && `has the fault ${fault.kind}, which would hit the contender and not its program`;
};
