// @module-tag long
// @module-tag nightly
import { join } from 'node:path';
import { expect, it } from 'vitest';
import type { FailoverName } from '../../../src/model/failovers.ts';
import { ORDER, testRecovery } from './test-recovery.fixture.ts';

const SETUP = ['--setup', `node '${join(import.meta.dirname, 'two-servers.mjs')}' setup`];

// With one job, no further chain takes the failovers that the first could play after its cure.
const testInOneChain = (options: readonly string[], kinds: readonly FailoverName[]) =>
  testRecovery(
    'managed',
    [...SETUP, ...ORDER, '--data', 'postgresql', '--jobs', '1', ...options],
    'slow-shop.mjs',
    kinds,
  );

it.concurrent('cures stuck instances by closing their stale connections, and goes on', async () => {
  const options = ['--env', 'CLIENT=defaults'];
  const test = await testInOneChain(options, ['demoted', 'demoted-data', 'planned']);
  const { code, outcomes, runs, story, stderr } = test;
  expect(outcomes, story).toEqual({
    demoted: 'unprepared',
    'demoted-data': 'unprepared',
    planned: 'recovered',
  });
  const last = runs.find(({ recovery }) => recovery?.failover === 'planned');
  expect(last?.recovery?.work?.kind, story).toBe('counted');
  expect(stderr.match(/servers starting/g), stderr).toHaveLength(1);
  expect(stderr).not.toContain('restarting web');
  expect(stderr).toMatch(/Early result when the Redis primary is demoted: .* had not recovered/);
  expect(code).toBe(2);
});

it.concurrent('restarts only the instances if they never connect again', async () => {
  const options = ['--env', 'CLIENT=gives-up'];
  const test = await testInOneChain(options, ['killed', 'killed-data']);
  const { code, outcomes, story, stderr } = test;
  expect(outcomes, story).toEqual({ killed: 'stuck', 'killed-data': 'recovered' });
  expect(stderr.match(/servers starting/g), stderr).toHaveLength(1);
  expect(code).toBe(2);
});

it.concurrent('proves a lock that a later lap leaves behind, without a further start', async () => {
  const options = ['--env', 'START_MILLIS=15000', '--jobs', '1', '--recover-within', '6s'];
  const test = await testRecovery('managed', [...ORDER, ...options], 'tickets.mjs locks', [
    'demoted',
    'closed',
  ]);
  const { runs, story, stderr } = test;
  const closed = runs.find(({ recovery }) => recovery?.failover === 'closed');
  expect(closed?.recovery?.leftLocks, story).toMatchObject([{ key: 'lock:orders' }]);
  expect(stderr.match(/servers starting/g), stderr).toHaveLength(1);
});
