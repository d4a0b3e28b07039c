// @module-tag long
// @module-tag nightly
// @sample passes a pool
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { ORDER, testRecovery } from './test-recovery.fixture.ts';

const LOAD = [
  '--load',
  'curl -sf -X POST http://127.0.0.1:{listen}/',
  '--env',
  'PORT={listen}',
  '--verify-sql',
  'SELECT true',
];
const SETUP = ['--setup', `node '${join(import.meta.dirname, 'database.mjs')}' setup`];
it.concurrent('passes a pool that leaves a killed and a frozen PostgreSQL', async () => {
  const options = [...SETUP, ...ORDER];
  const kinds = ['killed', 'frozen'] as const;
  const { code, outcomes, story } = await testRecovery(
    'postgresql',
    options,
    'database.mjs pool',
    kinds,
  );
  expect(outcomes, story).toEqual({ killed: 'recovered', frozen: 'recovered' });
  expect(code).toBe(0);
});

it.concurrent('fails a single connection to --data, and skips the unused Redis', async () => {
  const options = [...SETUP, ...LOAD, '--data', 'postgresql'];
  const { code, outcomes, story } = await testRecovery(
    'single',
    options,
    'database.mjs one-connection',
    ['closed', 'silent'],
  );
  expect(outcomes, story).toEqual({ 'closed-data': 'stuck', 'silent-data': 'unprepared' });
  expect(code).toBe(2);
});
