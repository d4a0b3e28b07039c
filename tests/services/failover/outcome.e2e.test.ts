// @module-tag nightly
// @sample names each lock
import { join } from 'node:path';
import { expect, it } from 'vitest';
import type { FailoverName } from '../../../src/model/failovers.ts';
import { miscountOf } from '../../../src/model/work-count.ts';
import { ORDER, testRecovery } from './test-recovery.fixture.ts';

const play = async (kind: FailoverName, form: string, options: readonly string[] = []) => {
  const test = await testRecovery('managed', [...ORDER, ...options], `tickets.mjs ${form}`, [kind]);
  return { ...test, recovery: test.runs[0]?.recovery };
};

// The limit ends the wait, which would otherwise take 90 s.
const SOON = ['--recover-within', '6s'];

it.concurrent('names each lock that a failover leaves behind, and no other key', async () => {
  const options = [...SOON, '--request', 'POST /refunds'];
  const { code, recovery, story } = await play('killed', 'locks', options);
  const keys = recovery?.leftLocks?.map(({ key }) => key).sort();
  expect(keys, story).toEqual(['lock:orders', 'lock:refunds']);
  expect(code).toBe(2);
});

it.concurrent('names an inner lock that the outer one has hidden', async () => {
  const { recovery, story } = await play('killed', 'nested-locks', SOON);
  expect(recovery?.leftLocks, story).toMatchObject([{ key: 'lock:event' }, { key: 'lock:seats' }]);
});

// With one job, the control must not wait for the place of the run that waits for it.
it.concurrent('passes a service whose sale ends without a fault too', async () => {
  const { code, recovery, story } = await play('slow-election', 'ends-sale', ['--jobs', '1']);
  expect(recovery, story).toMatchObject({ outcome: 'recovered' });
  expect([code, recovery?.isProvisional]).toEqual([0, undefined]);
});

it.concurrent('does not excuse a refusal that only the failover brings', async () => {
  const { code, story } = await play('killed', 'stays-closed', SOON);
  expect(story).toContain('409, which as many requests without a fault do not get');
  expect(code).toBe(2);
});

it.concurrent('restores the replica for a service that waits for one', async () => {
  const { code, story } = await play('killed', 'waits');
  expect(story).toMatch(/works again.*WAIT.*no replica/);
  expect(code).toBe(0);
});

it.concurrent('judges a worker that polls seldom, and whose second start fails', async () => {
  const { code, outcomes, story } = await testRecovery('managed', [], 'poller.mjs', ['killed']);
  expect(outcomes, story).toEqual({ killed: 'recovered' });
  expect(code).toBe(0);
});

it.concurrent.each([
  ['keeps-key', 'lost'],
  ['gives-key-up', undefined],
])('counts the retries of failed payments in a service that %s', async (form, miscount) => {
  const options = [
    ...[...ORDER, '--header', 'Idempotency-Key: {job}', '--job-deadline', '3s'],
    ...['--data', 'postgresql'],
    ...['--setup', `node '${join(import.meta.dirname, 'payments.mjs')}' setup`],
  ];
  const kinds = ['slow-election-data'] as const;
  const { runs, story } = await testRecovery('managed', options, `payments.mjs ${form}`, kinds);
  const work = runs[0]?.recovery?.work;
  expect(work, story).toMatchObject({ retried: expect.any(Number) });
  expect(miscountOf(work), story).toBe(miscount);
});
