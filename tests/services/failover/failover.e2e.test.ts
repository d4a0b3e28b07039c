// @module-tag nightly
// @sample passes lock.mjs on sentinel
// @sample sees the defaults of ioredis
import { expect, it } from 'vitest';
import { ORDER, testRecovery } from './test-recovery.fixture.ts';

it.concurrent('finds a web service that never reconnects', async () => {
  const options = [...ORDER, '--env', 'CLIENT=gives-up'];
  const kinds = ['slow-election', 'killed', 'frozen'] as const;
  const { code, outcomes, story } = await testRecovery('managed', options, 'web.mjs', kinds);
  expect(outcomes, story).toEqual({
    'slow-election': 'stuck',
    killed: 'stuck',
    frozen: 'unprepared',
  });
  expect(code).toBe(2);
});

// An instance that never comes back is stuck, and not just too slow for the limit.
it.concurrent('sees the defaults of ioredis survive a killed primary, but not a demoted one', async () => {
  const options = [...ORDER, '--env', 'CLIENT=defaults', '--recover-within', '10s'];
  const kinds = ['slow-election', 'demoted'] as const;
  const test = await testRecovery('managed', [...options, '--health', '/up'], 'web.mjs', kinds);
  const { code, outcomes, runs, story } = test;
  expect(outcomes, story).toEqual({ 'slow-election': 'recovered', demoted: 'unprepared' });
  // This service handles every path as an order, so its health check writes too.
  const demoted = runs.find(({ recovery }) => recovery?.failover === 'demoted')?.recovery;
  expect(demoted?.instances[0]?.health).toMatchObject({ result: 'fails', failure: 'answers 500' });
  expect(code).toBe(2);
});

it.concurrent('names the scheduled job that stays dead in a service that answers', async () => {
  const program = 'web.mjs dead-scheduler';
  const { code, runs, story } = await testRecovery('managed', ORDER, program, ['killed']);
  expect(runs[0]?.recovery?.instances[0]?.stoppedParts, story).toEqual([
    'ZRANGEBYSCORE schedule:*',
  ]);
  expect(code).toBe(2);
});

it.concurrent('starts a slow service once for several failovers, and waits for its 503 to end', async () => {
  // A wrong count would be checked again on fresh processes, which takes a second start.
  const client = ['--env', 'CLIENT=sends-once'];
  const options = [...ORDER, ...client, '--env', 'START_DELAY=13000', '--jobs', '1'];
  const kinds = ['--skip', 'recovery/demoted,recovery/frozen,recovery/slow-election'];
  const test = await testRecovery('managed', [...options, ...kinds], 'web.mjs warms-up');
  const { code, outcomes, runs, story, stderr } = test;
  expect(Object.values(outcomes), story).toEqual(Array(3).fill('recovered'));
  expect(runs.map(({ recovery }) => recovery?.work?.kind)).toEqual(Array(3).fill('counted'));
  expect(stderr).toContain('Failover 1 of 3, killed on Redis: works again');
  expect(stderr.match(/servers starting/g)).toHaveLength(1);
  expect(code).toBe(0);
});

it.concurrent.for([
  ['lock.mjs', 'sentinel', ['twice', 'frozen-with-sentinel']],
  ['worker.mjs leader', 'cluster', ['killed', 'planned']],
] as const)('passes %s on %s', async ([program, on, failovers]) => {
  const { code, outcomes, story } = await testRecovery(on, [], program, failovers);
  expect(outcomes, story).toEqual(Object.fromEntries(failovers.map((id) => [id, 'recovered'])));
  expect(code).toBe(0);
});
