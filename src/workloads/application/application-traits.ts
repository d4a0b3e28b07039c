/**
 * Describes an application to the judge. The judge reads nothing but a run's history, so these
 * facts go into the history's first line: how the lease ends, which lock the preflight has found,
 * and which witness (such as the log) shows when an instance is in its critical section.
 *
 * There are two cases. The preflight has either measured the lease by experiments, or read it from
 * the servers.
 */

import { type ApplicationTraits, WORK_LIMIT } from '../../model/application.ts';
import { askedBy } from '../../model/asked-by.ts';
import { applicationOf, isOnRecord, type LockTraits } from '../../model/custom-lock.ts';
import type { LockDefinition } from '../../model/lock.ts';
import { hasTrials, type Story } from '../../model/scenario.ts';
import { type ServiceTraits, witnessOf } from '../../model/service.ts';
import { can } from '../../model/topology.ts';
import { hasFault } from '../../run/planning/story-steps.ts';
import type { ScenarioPlan, WorkloadTraits } from '../../run/workload.ts';
import { leaseOf, promisesOf, questionOf } from '../lock/lock-traits.ts';

export const traitsOfApplication = (
  lock: LockDefinition,
  traits: LockTraits,
  plan: ScenarioPlan,
): WorkloadTraits => {
  const { service, foundLock } = traits;
  const traitsOfKind = service?.application
    ? ofMeasuredApplication(traits, service, service.application, plan)
    : ofObservedProgram(lock, traits, plan);
  return {
    work: true,
    ...promisesOf(lock, plan),
    ...(service && { witness: witnessOf(service) }),
    ...(foundLock && { foundLock }),
    ...(!isLockFound(traits) && { notFound: true }),
    ...traitsOfKind,
  };
};

/** Runs that older versions have stored have `jobLock` or `locks` in place of `foundLock`. */
const isLockFound = ({ foundLock, jobLock, service }: LockTraits): boolean =>
  Boolean(foundLock ?? jobLock ?? service?.locks);

/** Makes the judge look for a separate lock behind each key or job that the work names. */
const lockPerKey = ({ isQueue }: LockTraits): WorkloadTraits => ({
  lockPer: isQueue ? 'job' : 'key',
});

/**
 * An application that is judged by its work alone. The preflight has measured its lease by killing
 * a holder, so it does not matter what kind of lease its servers offer.
 */
const ofMeasuredApplication = (
  traits: LockTraits,
  service: ServiceTraits,
  { interval, backOff, isLeaseSeen, jobs }: ApplicationTraits,
  { topology, story }: ScenarioPlan,
): WorkloadTraits => {
  // Such an application has stories (lists of steps) of its own. So the report's question, such as
  // a paused holder, is read from this story, and not from the scenario's usual one.
  const asked = askedBy(story, topology);
  const keepsHolders = keepsHoldersInside(story, service);
  const jobDeadline = applicationOf(traits)?.takeoverLimit ?? WORK_LIMIT;
  return {
    ...(asked && { asked }),
    unseen: true,
    ...(typeof traits.ownTtl === 'number' && { session: story.workload.ttl }),
    ...(traits.renews && { renewed: true }),
    application: {
      interval,
      ...(backOff && { backOff }),
      ...(isLeaseSeen && { isLeaseSeen: true }),
      ...(service.log?.leader && { leads: true }),
      ...(!keepsHolders && { unkept: true }),
    },
    ...(jobs && { jobs: { deadline: jobDeadline, ...jobs } }),
    ...(!keepsHolders && lockPerKey(traits)),
  };
};

/** Whether the story makes a holder stay in its critical section for longer than it would. */
const keepsHoldersInside = (story: Story, { callsWork }: ServiceTraits): boolean =>
  story.steps.some(({ detain }) => detain) ||
  hasFault(story, 'slowsApproach') ||
  (callsWork === true && hasTrials(story));

/**
 * A service whose lock is known, or a program that reports its jobs in the events file
 * (REDLOCK_CHAOS_EVENTS). Its lease is read from the servers, like that of any other lock.
 */
const ofObservedProgram = (
  lock: LockDefinition,
  traits: LockTraits,
  plan: ScenarioPlan,
): WorkloadTraits => {
  const isUnseen = !isOnRecord(plan.topology, traits);
  const hasLeasedJobs = !traits.service && can(plan.topology, 'redis') && traits.ownTtl !== null;
  return {
    ...questionOf(lock, plan),
    ...leaseOf(lock, plan, { isUnseen }),
    ...(isUnseen && { unseen: true }),
    ...((hasLeasedJobs || traits.service) && lockPerKey(traits)),
    ...(hasLeasedJobs && !isLockFound(traits) && { unwatched: true }),
  };
};
