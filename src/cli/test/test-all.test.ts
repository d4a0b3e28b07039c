/** `test` as a whole, with handmade runs in place of test beds. */

import { setImmediate } from 'node:timers/promises';
import { expect, it, vi } from 'vitest';
import { UsageError } from '../../model/errors.ts';
import * as execution from '../../run/conductor/execute.ts';
import {
  CALLS,
  HOLDS,
  PREFLIGHT,
  playStory,
  SERVICE,
  useHandmadeRuns,
} from '../../workloads/data/data-runs.fixture.ts';
import * as lockPreflight from '../run/choose-runs.ts';
import * as dataPreflight from '../run/data-preflight.ts';
import { withDefaults } from '../run-flags.ts';
import * as scenarioChoice from '../selection/choose-scenarios.ts';
import { useWorkingFolder } from '../working-folder.fixture.ts';
import { testAll } from './test-all.ts';

useHandmadeRuns();
useWorkingFolder();

it.each([1, 2])('has no more test beds at once than --jobs %i allows', async (jobs) => {
  let beds = 0;
  let mostBeds = 0;
  const onTestbed = async <Result>(work: () => Promise<Result>): Promise<Result> => {
    beds += 1;
    mostBeds = Math.max(mostBeds, beds);
    await setImmediate();
    const result = await work();
    beds -= 1;
    return result;
  };
  vi.spyOn(scenarioChoice, 'chooseScenarios').mockResolvedValue({ scenarios: [] } as never);
  vi.spyOn(dataPreflight, 'preflightOfData').mockResolvedValue({
    service: SERVICE,
    calls: CALLS,
    result: PREFLIGHT,
    execution: { deployment: { mode: 'local' } },
  });
  // The second call meets a claim at the first request and a lock at the others, so the sweep
  // times two takeovers.
  const claimed = { ...HOLDS, race: HOLDS.race && { ...HOLDS.race, foundDone: true as const } };
  vi.spyOn(execution, 'execute').mockImplementation(({ story }, { isWanted }) =>
    onTestbed(() =>
      playStory(story, isWanted, ({ at }) => (at?.shape === 'first' ? claimed : HOLDS)),
    ),
  );
  vi.spyOn(lockPreflight, 'preflightOf').mockImplementation(async () => {
    await onTestbed(() => setImmediate());
    throw new UsageError('it has no lock');
  });

  const output = { async ran() {}, async failed() {}, finish: async () => [] };
  const exitCode = await testAll(withDefaults({ jobs, infra: 'local' }), [], ['shop'], {
    outputOf: async () => output,
    isRemembered: false,
  });
  expect(lockPreflight.preflightOf).toHaveBeenCalled();
  expect({ exitCode, mostBeds }).toEqual({ exitCode: 0, mostBeds: jobs });
});
