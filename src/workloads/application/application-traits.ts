/**
 * Describes an application to the judge. The judge reads nothing but a run's history, so these
 * facts go into the history's first line: how the lease ends, which lock the preflight has found,
 * and which witness (such as the log) shows when an instance is in its critical section.
 *
 * The facts come from `traits`, the findings of the *preflight*, a first exploring run. It has
 * either measured the lease by experiments (`service.application` is set), or read it from the
 * servers. A *story* is the list of steps and faults of one run.
 */

import { type ApplicationTraits, WORK_LIMIT } from '../../model/application.ts';
import { askedBy } from '../../model/asked-by.ts';
import { applicationOf, isOnRecord, type LockTraits } from '../../model/custom-lock.ts';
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
    ? ofMeasuredApplication(traits, service, service.application, plan)
    : ofObservedProgram(lock, traits, plan);
  return {
    work: true, // it takes locks for its own work, and not on the test's orders
    // Such as the number of permits, and whether it has fencing tokens.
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
  // `asked` is the situation under which the report lists this run, such as a paused holder. Such
  // an application has stories of its own, so it is read from this story, and not from the
  // scenario's usual one.
  const asked = askedBy(story, topology);
  const keepsHolders = keepsHoldersInside(story, service);
  // How long a job may stay undone, unless the user has stated a deadline in `jobs`.
  const jobDeadline = applicationOf(traits)?.takeoverLimit ?? WORK_LIMIT;
  return {
    ...(asked && { asked }),
    // The judge must not look for the lock on the servers.
    unseen: true,
    // A number is a measured lease, and `null` means that none was found. The judge calls a lease
    // whose end it cannot see a `session`.
    ...(typeof traits.ownTtl === 'number' && { session: story.workload.ttl }),
    ...(traits.renews && { renewed: true }),
    application: {
      // The longest pause between two critical sections, and the longest sleep after a refusal.
      interval,
      ...(backOff && { backOff }),
      // The lease was read from the key's time to live, and not timed by a takeover.
      ...(isLeaseSeen && { isLeaseSeen: true }),
      // The holder is an elected leader, and leaves only if it loses the lock.
      ...(service.log?.leader && { leads: true }),
      ...(!keepsHolders && { unkept: true }),
    },
    ...(jobs && { jobs: { deadline: jobDeadline, ...jobs } }),
    ...(!keepsHolders && lockPerKey(traits)),
  };
};

/** Whether the story makes a holder stay in its critical section for longer than it would. */
const keepsHoldersInside = (story: Story, { callsWork }: ServiceTraits): boolean =>
  // A step keeps the holder inside until somebody else has had a turn, or the step is done.
  story.steps.some(({ detain }) => detain) ||
  // A fault delays one of the application's requests before it takes its lock.
  hasFault(story, 'slowsApproach') ||
  // The work is a call to the test's HTTP server, whose answer can be delayed while single requests
  // get faults (trials).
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
  const isUnseen = !isOnRecord(plan.topology, traits); // the servers do not show who has the lock
  // A program that reports its jobs, and whose locks on Redis expire. `ownTtl: null` means that
  // they do not.
  const hasLeasedJobs =
    !traits.service && hasAbility(plan.topology, 'redis') && traits.ownTtl !== null;
  return {
    // The situation that the run tests, such as a paused holder, and how the lease ends.
    ...questionOf(lock, plan),
    ...leaseOf(lock, plan, { isUnseen }),
    ...(isUnseen && { unseen: true }),
    ...((hasLeasedJobs || traits.service) && lockPerKey(traits)),
    // No key is known to belong to a job, so the history has no readings of the jobs' locks.
    ...(hasLeasedJobs && !isLockFound(traits) && { unwatched: true }),
  };
};
