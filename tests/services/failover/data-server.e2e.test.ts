// @module-tag nightly
/** The server of `--data` loses a lock and a write, as it would with `--on`. */
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { CHECKOUT } from './checkout.fixture.ts';
import { failoverAnswerOf } from './failover-answer.fixture.ts';

const LIMIT = { timeout: 300_000 };
const ACCOUNT = join(import.meta.dirname, '../lost-locks/account.mjs');

it('finds an idempotency key that the Redis of --data forgets', LIMIT, async () => {
  const options = ['--on', 'postgresql', '--data', 'redis', '--request', 'POST /payments'];
  expect(await failoverAnswerOf(CHECKOUT, 'migrate', ...options)).toMatchObject({
    code: 1,
    bugs: ['data:lost-write'],
    faults: { 'lost-write': { untried: expect.stringContaining('failover/lagging-standby') } },
  });
});

it.for([
  ['redis', 'postgresql', 'redis'],
  ['advisory', 'managed', 'postgresql'],
] as const)('finds the lost %s lock with --on %s --data %s', LIMIT, async ([lock, on, data]) => {
  const options = ['--on', on, '--data', data, '--env', `LOCK=${lock}`, '--request', 'POST /'];
  expect(await failoverAnswerOf(ACCOUNT, 'setup', ...options)).toMatchObject({
    code: 1,
    bugs: ['data:stale-holder'],
  });
});
