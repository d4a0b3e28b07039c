/** Chooses the workload for a lock, or for a stored run that is replayed. */

import { LOCKS } from '../locks/built-in/catalogue.ts';
import { onManaged } from '../locks/built-in/on-managed.ts';
import type { CustomLock } from '../model/custom-lock.ts';
import type { LockDefinition } from '../model/lock.ts';
import { steeringOf } from '../model/lock-profile.ts';
import { testsData } from '../model/scenario.ts';
import { checksData, isSelfDriven } from '../model/service.ts';
import type { ExecuteOptions } from '../run/conductor/execute.ts';
import type { Recipe } from '../run/conductor/recipe.ts';
import { findByName } from '../run/planning/find-by-name.ts';
import { isRecoveryScenario } from '../run/planning/recovery-scenario.ts';
import type { Workload } from '../run/workload.ts';
import { StoryRunner } from '../search/story-runner.ts';
import { appServersOf } from '../testbed/app-servers.ts';
import { applicationWorkload } from './application/application-workload.ts';
import type { RecordingTerminal } from './data/learn/recording/recorder.ts';
import { recordingsFor } from './data/learn/recording/recordings.ts';
import { StreamedClient } from './data/play/stream/recorded/streamed-client.ts';
import { topologyOfCases } from './data/search/plan/plan-data.ts';
import { dataWorkload } from './data/search/stages/data-workload.ts';
import { streamWorkload } from './data/search/stages/stream-workload.ts';
import { withInvariants } from './data/search/stages/with-invariants.ts';
import { serialChecksOf } from './data/search/sweep/fresh-orders.ts';
import { type DataService, DEFAULT_TTL } from './data/service/data-service.ts';
import { lockWorkload } from './lock/lock-workload.ts';
import { customLockDefinition } from './lock/planning/custom-lock-definition.ts';

export const workloadOf = (lock: LockDefinition): Workload => {
  const { customLock } = lock;
  if (!customLock) return lockWorkload(lock);
  const { traits } = customLock;
  const takesOrders = steeringOf(traits) === 'orders';
  const workload = takesOrders ? lockWorkload(lock) : applicationWorkload(lock, customLock);
  // `calls`, the profile of a call, is set if the user has given invariants. These are then checked
  // after the lock's scenarios too.
  return traits.calls ? withInvariants(workload, customLock, traits.calls) : workload;
};

/**
 * The workload for replaying a stored run from its `run.json`.
 * @param executionOf says how to start further runs, which the serial check may need
 * @throws UsageError if the run names a built-in lock that does not exist
 */
export const workloadOfRecipe = (
  { scenario, lock, customLock, seed }: Recipe,
  executionOf: () => Promise<Omit<ExecuteOptions, 'signal'>>,
  terminal?: RecordingTerminal,
): Workload => {
  if (!customLock) {
    const builtIn = findByName('lock', lock, LOCKS);
    return workloadOf(scenario.stories.managed ? onManaged(builtIn) : builtIn);
  }
  const streamed = isRecoveryScenario(scenario) && dataServiceOf(customLock);
  if (streamed && !isSelfDriven(streamed.source.service ?? {})) {
    const recordings = recordingsFor(streamed.source.service, terminal);
    return streamWorkload({ ...streamed, client: recordings && new StreamedClient(recordings) });
  }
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
 * `run.json` stores a service as a custom lock too. The data workload needs only a few of its
 * traits. Undefined if the run checks no data.
 */
const dataServiceOf = ({ source, on, traits }: CustomLock): DataService | undefined =>
  source.kind === 'program' && checksData(source.service ?? {})
    ? {
        source,
        on,
        servers: appServersOf(on, source.data),
        ttl: traits.askedTtl ?? DEFAULT_TTL,
        profile: traits.calls,
        waitsForDisk: traits.waitsForDisk,
      }
    : undefined;
