/** Chooses the workload for what the user has named, or for what a run folder has stored. */

import { LOCKS } from '../locks/built-in/catalogue.ts';
import type { CustomLock } from '../model/custom-lock.ts';
import type { LockDefinition } from '../model/lock.ts';
import { steeringOf } from '../model/lock-profile.ts';
import { testsData } from '../model/scenario.ts';
import { hasInvariant } from '../model/service.ts';
import type { Recipe } from '../run/conductor/recipe.ts';
import { findByName } from '../run/planning/find-by-name.ts';
import type { Workload } from '../run/workload.ts';
import { applicationWorkload } from './application/application-workload.ts';
import { type DataService, DEFAULT_TTL } from './data/data-service.ts';
import { dataWorkload } from './data/data-workload.ts';
import { withInvariants } from './data/with-invariants.ts';
import { lockWorkload, type WorkloadWithLock } from './lock/lock-workload.ts';
import { customLockDefinition } from './lock/planning/custom-lock-definition.ts';

/** A custom lock is an application if its preflight has found that it takes no orders. */
export const workloadOf = (lock: LockDefinition): WorkloadWithLock => {
  const { customLock } = lock;
  if (!customLock) return lockWorkload(lock);
  const { traits } = customLock;
  const workload =
    steeringOf(traits) === 'orders' ? lockWorkload(lock) : applicationWorkload(lock, customLock);
  return traits.calls ? withInvariants(workload, customLock, traits.calls) : workload;
};

/** @throws UsageError if the run names a built-in lock that does not exist */
export const workloadOfRecipe = ({ scenario, lock, customLock }: Recipe): Workload => {
  if (!customLock) return workloadOf(findByName('lock', lock, LOCKS));
  const service = Object.values(scenario.stories).some(testsData) && dataServiceOf(customLock);
  return service ? dataWorkload(service) : workloadOf(customLockDefinition(customLock));
};

/** `run.json` has one form for all user's code. Of its traits, a run of the data uses only two. */
const dataServiceOf = ({ source, on, traits }: CustomLock): DataService | undefined =>
  source.kind === 'program' && hasInvariant(source.service ?? {})
    ? { source, on, ttl: traits.askedTtl ?? DEFAULT_TTL, calls: traits.calls }
    : undefined;
