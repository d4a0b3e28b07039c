// @module-tag nightly
// @sample passes lock.mjs on sentinel
import { expect, it } from 'vitest';
import { ORDER, testRecovery } from './test-recovery.fixture.ts';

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

// The limit ends the wait for a stuck instance, which would otherwise take 90 s.
it.concurrent('sees the defaults of ioredis survive a killed primary, but not a demoted one', {
  tags: ['quick'],
}, async () => {
  const options = [...ORDER, '--env', 'CLIENT=defaults', '--recover-within', '10s'];
  const part = ['--shard', '1/3'];
  const { code, outcomes, story } = await testRecovery('managed', [...options, ...part], 'web.mjs');
  expect(outcomes, story).toEqual({ 'slow-election': 'recovered', demoted: 'late' });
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
