/**
 * Chooses the *workload*: the code that drives the system under test during a run. There are three.
 * - Lock: the test says when to acquire and when to release.
 * - Application: the user's program takes its locks whenever its own work needs them.
 * - Data: the test sends requests to the user's service, and checks only its data.
 *
 * A *custom lock* is any program or module of the user. Its `traits` are what a first exploring run
 * has found out about it.
 */

import { LOCKS } from '../locks/built-in/catalogue.ts';
import type { CustomLock } from '../model/custom-lock.ts';
import type { LockDefinition } from '../model/lock.ts';
import { steeringOf } from '../model/lock-profile.ts';
import { testsData } from '../model/scenario.ts';
import { checksData } from '../model/service.ts';
import type { ExecuteOptions } from '../run/conductor/execute.ts';
import type { Recipe } from '../run/conductor/recipe.ts';
import { findByName } from '../run/planning/find-by-name.ts';
import type { Workload } from '../run/workload.ts';
import { StoryRunner } from '../search/story-runner.ts';
import { applicationWorkload } from './application/application-workload.ts';
import { type DataService, DEFAULT_TTL } from './data/data-service.ts';
import { dataWorkload } from './data/data-workload.ts';
import { topologyOfCases } from './data/plan/plan-data.ts';
import type { RecordingTerminal } from './data/recording/recorder.ts';
import { recordingsFor } from './data/recording/recordings.ts';
import { serialChecksOf } from './data/sweep/fresh-orders.ts';
import { withInvariants } from './data/with-invariants.ts';
import { lockWorkload } from './lock/lock-workload.ts';
import { customLockDefinition } from './lock/planning/custom-lock-definition.ts';

/** The workload for a built-in or custom lock. */
export const workloadOf = (lock: LockDefinition): Workload => {
  const { customLock } = lock;
  if (!customLock) return lockWorkload(lock);
  const { traits } = customLock;
  const locksOnRequest = steeringOf(traits) === 'orders';
  const workload = locksOnRequest ? lockWorkload(lock) : applicationWorkload(lock, customLock);
  // `calls` is set if the user has given invariants. They are then checked after the faults too.
  return traits.calls ? withInvariants(workload, customLock, traits.calls) : workload;
};

/**
 * The workload for repeating a stored run. The *recipe* is the content of its `run.json`.
 * @param executionOf says how to start further runs, which the serial check may need
 * @throws UsageError if the run names a built-in lock that does not exist
 */
export const workloadOfRecipe = (
  { scenario, lock, customLock, seed }: Recipe,
  executionOf: () => Promise<Omit<ExecuteOptions, 'signal'>>,
  terminal?: RecordingTerminal,
): Workload => {
  if (!customLock) return workloadOf(findByName('lock', lock, LOCKS));
  // A scenario has one list of steps (a story) for each arrangement of servers.
  const isTestOfData = Object.values(scenario.stories).some(testsData);
  const service = isTestOfData && dataServiceOf(customLock);
  if (!service) return workloadOf(customLockDefinition(customLock));
  const serialChecks = serialChecksOf(service, async () => {
    const subject = { workload: dataWorkload(service), topology: topologyOfCases([], service) };
    return { service, seed, runner: new StoryRunner(subject, await executionOf()) };
  });
  return dataWorkload(service, {
    serialChecks,
    recordings: recordingsFor(service.source.service, terminal),
  });
};

/**
 * `run.json` stores a service as a custom lock too. The data workload needs only two of its traits:
 * the value of LOCK_TTL_MS, and what its requests send to the servers. Undefined if the run checks
 * no data.
 */
const dataServiceOf = ({ source, on, traits }: CustomLock): DataService | undefined =>
  source.kind === 'program' && checksData(source.service ?? {})
    ? { source, on, ttl: traits.askedTtl ?? DEFAULT_TTL, calls: traits.calls }
    : undefined;
