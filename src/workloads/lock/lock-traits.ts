/**
 * Describes a lock to the judge, in the first line of the history: what the lock promises, how its
 * lease ends, and which question the run answers.
 */

import { askedBy } from '../../model/asked-by.ts';
import { hasHiddenLease } from '../../model/custom-lock.ts';
import type { LockDefinition } from '../../model/lock.ts';
import type { ScenarioPlan, WorkloadTraits } from '../../run/workload.ts';
import { clientsOf } from '../../servers/kinds.ts';
import { lockOn } from './planning/plan-lock-run.ts';

/** What the lock promises and stores, apart from its lease. */
export const promisesOf = (lock: LockDefinition, { story }: ScenarioPlan): WorkloadTraits => {
  const { contract, fenced } = story.workload;
  const { otherKeys, delay, staysWhenFree } = lock.customLock?.traits ?? {};
  return {
    ...(otherKeys && { otherKeys }),
    ...(contract && { contract }),
    ...(delay !== undefined && { lockDelay: delay }),
    ...(fenced && { fenced: true }),
    ...(lock.stores && { stores: lock.stores }),
    ...((staysWhenFree || contract?.leader) && { staysWhenFree: true }),
  };
};

/**
 * The question is taken from the scenario's original story, since adapting a story to a lock may
 * remove the steps that show it.
 */
export const questionOf = (
  lock: LockDefinition,
  { scenario, topology, story }: ScenarioPlan,
): WorkloadTraits => {
  // A lock that is never released is the exception. It gets a story that has nothing to do with the
  // scenario, so the question comes from that story.
  const original = lock.customLock?.traits.keepsLock ? undefined : scenario.stories[topology];
  const asked = askedBy(original ?? story, topology);
  return asked ? { asked } : {};
};

/**
 * How the lock ends if its holder does not release it. The judge gets a `ttl` if the servers show
 * it as the key's time to live. Any other lease counts as a `session`, whose end it cannot see.
 * `isUnseen` means that the servers do not show who has the lock.
 */
export const leaseOf = (
  lock: LockDefinition,
  { topology, story }: ScenarioPlan,
  { isUnseen }: { readonly isUnseen: boolean },
): WorkloadTraits => {
  const { customLock } = lockOn(topology, lock);
  const { ttl } = story.workload;
  // On servers such as ZooKeeper, a lock belongs to a session, which the client keeps alive.
  const hasSessions = clientsOf(topology)?.sessions === true;
  // If the end of the lease is written in the key's value, the key itself does not expire with it.
  const expires = lock.lease && !customLock?.traits.leaseInValue;
  const isRenewed = customLock ? customLock.traits.renews : hasSessions;
  const showsTtl = expires && !isUnseen;
  return {
    ...(showsTtl && { ttl }),
    ...(!showsTtl && (expires || hasSessions) && { session: ttl }),
    ...(isRenewed && { renewed: true }),
    // The judge cannot read a hidden lease, so it gets the one that the test has asked for.
    ...(customLock && hasHiddenLease(customLock) && { askedTtl: ttl }),
  };
};
