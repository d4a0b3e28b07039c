/** `test` as a whole, with handmade runs in place of test beds. */

import { setImmediate } from 'node:timers/promises';
import { expect, it, vi } from 'vitest';
import { UsageError } from '../../model/errors.ts';
import { execute } from '../../run/conductor/execute.ts';
import {
  CALLS,
  HOLDS,
  PREFLIGHT,
  playStory,
  SERVICE,
} from '../../workloads/data/data-runs.fixture.ts';
import { observeCustomLock } from '../custom-lock/load-lock.ts';
import { type LearnedData, preflightOfData } from '../run/data-preflight.ts';
import { withDefaults } from '../run-flags.ts';
import { useWorkingFolder } from '../working-folder.fixture.ts';
import { testAll } from './test-all.ts';

vi.mock('../../run/conductor/execute.ts', { spy: true });
vi.mock('../custom-lock/load-lock.ts', { spy: true });
vi.mock('../run/data-preflight.ts', { spy: true });
vi.mock('../selection/choose-scenarios.ts', () => ({
  chooseScenarios: async () => ({ scenarios: [] }),
}));
vi.mock('../../workloads/data/case-outcomes.ts', () => ({
  outcomesIn: async (run: unknown) => run,
}));
vi.mock('../../testbed/node-processes.ts', () => ({
  NodeProcesses: class {
    startSpares() {}
    async [Symbol.asyncDispose]() {}
  },
}));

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
  vi.mocked(preflightOfData).mockResolvedValue({
    service: SERVICE,
    calls: CALLS,
    result: PREFLIGHT,
    execution: { deployment: { mode: 'local' } },
  } satisfies LearnedData);
  // The second call meets a claim at the first request and a lock at the others, so the sweep
  // times two takeovers.
  const claimed = { ...HOLDS, race: HOLDS.race && { ...HOLDS.race, foundDone: true as const } };
  vi.mocked(execute).mockImplementation(({ story }, { isWanted }) =>
    onTestbed(() =>
      playStory(story, isWanted, ({ at }) => (at?.shape === 'first' ? claimed : HOLDS)),
    ),
  );
  vi.mocked(observeCustomLock).mockImplementation(async () => {
    await onTestbed(() => setImmediate());
    throw new UsageError('it has no lock');
  });

  const output = { async ran() {}, async failed() {}, finish: async () => [] };
  const exitCode = await testAll(withDefaults({ jobs, infra: 'local' }), [], ['shop'], {
    outputOf: async () => output,
    isRemembered: false,
  });
  expect(observeCustomLock).toHaveBeenCalled();
  expect({ exitCode, mostBeds }).toEqual({ exitCode: 0, mostBeds: jobs });
});
