// @module-tag long
/**
 * Each kind of program on one topology. bench/recovery.ts has all nine pairs, and
 * src/judge/recovery has the rules.
 */
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { redlockChaos } from '../../../src/cli/command.fixture.ts';
import type { RunResult } from '../../../src/model/verdict.ts';

const ORDER = ['--request', 'POST /orders'];

const testRecovery = async (on: string, options: readonly string[], program: string) => {
  const [file = '', ...form] = program.split(' ');
  const { stdout, code } = await redlockChaos(
    ...['test', '--json', '--retries', '0', '--infra', 'local', '--on', on, '--only', 'recovery'],
    ...[...options, '--', 'node', join(import.meta.dirname, file), ...form],
  );
  const runs: RunResult[] = JSON.parse(stdout).runs;
  const outcomes = runs.map(({ recovery }) => [recovery?.failover, recovery?.outcome]);
  const texts = runs.map(
    ({ scenario, outcome, failure = '' }) => `${scenario}: ${outcome} ${failure}`,
  );
  return { code, outcomes: Object.fromEntries(outcomes), story: texts.join('\n') };
};

it.concurrent('finds a web service that never reconnects', async () => {
  const options = [...ORDER, '--env', 'CLIENT=gives-up', '--shard', '1/2'];
  const { code, outcomes, story } = await testRecovery('managed', options, 'web.mjs');
  expect(outcomes, story).toEqual({
    'slow-election': 'stuck',
    killed: 'stuck',
    frozen: 'unprepared',
  });
  expect(code).toBe(2);
});

// A part of `--shard` plays only some of the failovers, which keeps these tests light.
it.concurrent.for([
  ['lock.mjs', 'sentinel', ['--shard', '3/3'], ['twice', 'frozen-with-sentinel']],
  ['worker.mjs leader', 'cluster', ['--shard', '3/3'], ['killed', 'planned']],
] as const)('passes %s on %s', async ([program, on, options, failovers]) => {
  const { code, outcomes, story } = await testRecovery(on, options, program);
  expect(outcomes, story).toEqual(Object.fromEntries(failovers.map((id) => [id, 'recovered'])));
  expect(code).toBe(0);
});
