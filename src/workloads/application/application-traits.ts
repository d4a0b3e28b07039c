/**
 * Describes an application to the judge, in the first line of the history: how its lease ends,
 * which lock the preflight has found, and which witness shows its holds.
 */

import { type ApplicationTraits, WORK_LIMIT } from '../../model/application.ts';
import { askedBy } from '../../model/asked-by.ts';
import { applicationOf, isLockVisibleOnServers, type LockTraits } from '../../model/custom-lock.ts';
import { isJobTrial } from '../../model/job-trials.ts';
import { decodeLease, hasLease } from '../../model/lease.ts';
import type { LockDefinition } from '../../model/lock.ts';
import { hasTrials, type Story } from '../../model/scenario.ts';
import { type ServiceTraits, witnessOf } from '../../model/service.ts';
import { hasAbility } from '../../model/topology.ts';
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
    ? traitsFromExperiments(traits, service, service.application, plan)
    : traitsFromServers(lock, traits, plan);
  return {
    work: true, // it takes locks for its own work, and not on the test's orders
    ...promisesOf(lock, plan),
    ...(service && { witness: witnessOf(service) }),
    ...(foundLock && { foundLock }),
    ...(!isLockFound(traits) && { notFound: true }),
    ...traitsOfKind,
  };
};

const isLockFound = ({ foundLock, service }: LockTraits): boolean =>
  Boolean(foundLock ?? service?.locks);

/** Makes the judge look for a separate lock behind each key or job that the work names. */
const lockPerKey = ({ isQueue }: LockTraits): WorkloadTraits => ({
  lockPer: isQueue ? 'job' : 'key',
});

/**
 * The traits of an application that is judged by its work alone. The preflight has measured its
 * lease by killing a holder, so it does not matter what kind of lease its servers offer.
 */
const traitsFromExperiments = (
  traits: LockTraits,
  service: ServiceTraits,
  { interval, backOff, isLeaseSeen, hangsUpAfter, jobs }: ApplicationTraits,
  { scenario, topology, story }: ScenarioPlan,
): WorkloadTraits => {
  // `asked` is the situation that this run tests. It is read from this run's story, because a
  // measured application does not get the scenario's usual one.
  const asked = askedBy(story, topology);
  const keepsHolders = keepsHoldersInside(story, service);
  // How long a job may stay undone, unless the user has stated a deadline in `jobs`.
  const jobDeadline = applicationOf(traits)?.takeoverLimit ?? WORK_LIMIT;
  const trial = !scenario.isFromFile && isJobTrial(scenario.name) ? scenario.name : undefined;
  return {
    ...(asked && { asked }),
    // The experiments do not depend on seeing the lock on the servers, so the judge must not
    // either.
    unseen: true,
    // The judge calls a lease whose end it cannot see a `session`. That applies to every measured
    // lease.
    ...(decodeLease(traits).kind === 'fixed' && { session: story.workload.ttl }),
    ...(traits.renews && { renewed: true }),
    application: {
      interval,
      ...(backOff && { backOff }),
      ...(isLeaseSeen && { isLeaseSeen: true }),
      ...(hangsUpAfter && { hangsUpAfter }),
      ...(service.log?.leader && { leads: true }),
      ...(!keepsHolders && { unkept: true }),
    },
    ...(jobs && { jobs: { deadline: jobDeadline, ...jobs, ...(trial && { trial }) } }),
    ...(!keepsHolders && lockPerKey(traits)),
  };
};

/**
 * Whether the story makes an instance take longer than it would by itself, either inside or on its
 * way there.
 */
const keepsHoldersInside = (story: Story, { callsWork }: ServiceTraits): boolean =>
  story.steps.some(({ detain }) => detain) ||
  // A fault delays one of the application's queries before it takes its lock.
  hasFault(story, 'slowsApproach') ||
  // Trials delay the answers of the work address.
  (callsWork === true && hasTrials(story));

/**
 * The traits of a service whose lock is known, or a program that reports its jobs in the events
 * file (REDLOCK_CHAOS_EVENTS). Its lease is read from the servers, like that of any other lock.
 */
const traitsFromServers = (
  lock: LockDefinition,
  traits: LockTraits,
  plan: ScenarioPlan,
): WorkloadTraits => {
  const isUnseen = !isLockVisibleOnServers(plan.topology, traits);
  // A program that reports its jobs, and whose locks on Redis expire.
  const hasLeasedJobs = !traits.service && hasAbility(plan.topology, 'redis') && hasLease(traits);
  return {
    ...questionOf(lock, plan),
    ...leaseOf(lock, plan, { isUnseen }),
    ...(isUnseen && { unseen: true }),
    ...((hasLeasedJobs || traits.service) && lockPerKey(traits)),
    // No key is known to belong to a job, so the history has no readings of the jobs' locks.
    ...(hasLeasedJobs && !isLockFound(traits) && { unwatched: true }),
  };
};
