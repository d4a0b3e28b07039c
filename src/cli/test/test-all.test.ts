/** `test` as a whole, with fake runs in place of test beds. */

import { existsSync } from 'node:fs';
import { afterEach, expect, it, vi } from 'vitest';
import { UsageError } from '../../model/errors.ts';
import type { StoryRunner } from '../../search/story-runner.ts';
import { SERVICE } from '../../workloads/data/service.fixture.ts';
import {
  breaking,
  CALLS,
  FakeRuns,
  HOLDS,
  PREFLIGHT,
} from '../../workloads/data/sweep/fake-runs.fixture.ts';
import { LiveRun } from '../../workloads/data/sweep/live-run.ts';
import * as lockPreflight from '../run/choose-runs.ts';
import * as dataPreflight from '../run/data-preflight.ts';
import { withDefaults } from '../run-flags.ts';
import * as scenarioChoice from '../selection/choose-scenarios.ts';
import { useWorkingFolder } from '../working-folder.fixture.ts';
import { testAll } from './test-all.ts';

useWorkingFolder();
afterEach(() => {
  vi.restoreAllMocks();
});

/** The test of the lock takes a test bed too, and then finds no lock to follow. */
const exitCodeWith = async (fakes: FakeRuns, flags: Parameters<typeof withDefaults>[0] = {}) => {
  const firstRun = await fakes.start();
  vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  vi.spyOn(scenarioChoice, 'chooseScenarios').mockResolvedValue({ scenarios: [] } as never);
  vi.spyOn(dataPreflight, 'preflightOfData').mockResolvedValue({
    service: SERVICE,
    calls: CALLS,
    result: PREFLIGHT,
    firstRun,
    runner: {} as StoryRunner,
    deployment: { mode: 'local' },
    warnings: new Set(),
    serialChecks: undefined,
    [Symbol.asyncDispose]: () => firstRun.discard(),
  });
  vi.spyOn(LiveRun, 'start').mockImplementation((...[, , { dataCase }]) => fakes.start(dataCase));
  vi.spyOn(lockPreflight, 'preflightOf').mockImplementation(async () => {
    await (await fakes.start()).close();
    throw new UsageError('it has no lock');
  });
  const output = { async ran() {}, async failed() {}, finish: async () => [] };
  return testAll(withDefaults({ jobs: 1, infra: 'local', ...flags }), [], ['shop'], {
    outputOf: async () => output,
    isRemembered: false,
  });
};

it.each([1, 2])('has no more test beds at once than --jobs %i allows', async (jobs) => {
  const fakes = new FakeRuns();
  const exitCode = await exitCodeWith(fakes, { jobs });
  expect(lockPreflight.preflightOf).toHaveBeenCalled();
  expect({ exitCode, most: fakes.mostUp, left: fakes.up }).toEqual({
    exitCode: 0,
    most: jobs,
    left: 0,
  });
});

it('does not test the lock of a service that shows none', async () => {
  const fakes = new FakeRuns(() => ({ result: 'holds', race: { type: 'race' } as never }));
  expect(await exitCodeWith(fakes)).toBe(0);
  expect(lockPreflight.preflightOf).not.toHaveBeenCalled();
});

it('exits with 3 after a failure that was seen once, and keeps its folder', async () => {
  const outcomes = [breaking('data:race')];
  const fakes = new FakeRuns(() => outcomes.shift() ?? HOLDS);
  expect(await exitCodeWith(fakes, { folders: 'failed' })).toBe(3);
  expect(fakes.snapshots.map(({ folder }) => existsSync(folder))).toEqual([true]);
});
