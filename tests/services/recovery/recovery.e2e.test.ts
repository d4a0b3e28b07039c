/** The roll call tells a hung instance from a standby. tests/net/roll-call.test.ts has its rules. */
// @module-tag long
// @module-tag nightly
// @sample names the hung instance of ends-its-loop
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { redlockChaos } from '../../../src/cli/command.fixture.ts';

const runOf = async (form: string, scenario: string) => {
  const worker = ['node', join(import.meta.dirname, 'worker.mjs'), form];
  const options = ['--json', '--retries', '0', '--infra', 'local', '--on', 'single'];
  const { stdout } = await redlockChaos('run', scenario, ...options, '--', ...worker);
  return JSON.parse(stdout).runs[0];
};

it.concurrent('sees a standby work once its leader is gone', { timeout: 240_000 }, async () => {
  const { verdict, checks } = await runOf('standby', 'baseline');
  const liveness = checks.find(({ name }: { name: string }) => name === 'liveness');
  expect(verdict).toBe('holds');
  expect(liveness.values.instancesAtWork).toBe(2);
});

it.concurrent.for([
  ['ends-its-loop', 'lost-connection'],
  ['leaks-when-refused', 'long-work'],
] as const)('names the hung instance of %s', { timeout: 300_000 }, async ([form, scenario]) => {
  expect((await runOf(form, scenario)).mistakes).toEqual(['liveness:hung-instance']);
});
