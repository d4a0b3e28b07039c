/** Runs a scenario of the catalogue on its locks, or on these, and expects each to come out as the scenario states. */
import { expect } from 'vitest';
import type { Runtime } from '../infra/runtime.ts';
import { newSeed } from '../model/random.ts';
import type { RunResult } from '../model/verdict.ts';
import { redlockChaos } from './command.fixture.ts';
import { expectRun } from './expect-run.fixture.ts';

export const expectScenario = (name: string, mode: Runtime['mode'], ...locks: readonly string[]): Promise<void> =>
  expectScenarioWithSeed(newSeed(), name, mode, locks);

export const expectScenarioWithSeed = async (
  seed: string,
  name: string,
  mode: Runtime['mode'],
  locks: readonly string[],
): Promise<void> => {
  const lockOption = locks.length > 0 ? ['--lock', locks.join()] : [];
  // Tests run beside each other already, and a scenario must prove something the first time.
  const once = ['--jobs', '1', '--retries', '0', '--seed', seed];
  const { code, stdout, stderr } = await redlockChaos('run', '--scenario', name, ...lockOption, '--infra', mode, ...once, '--json');
  for (const run of (JSON.parse(stdout) as { runs: RunResult[] }).runs) expectRun(run, { asExpected: true });
  expect({ code, stderr: code === 0 ? '' : stderr }).toEqual({ code: 0, stderr: '' });
};
