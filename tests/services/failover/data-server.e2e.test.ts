// @module-tag nightly
/** The server of `--data` loses a lock and a write, as it would with `--on`. */
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { redlockChaos } from '../../../src/cli/command.fixture.ts';
import { shellWords } from '../../../src/model/shell-words.ts';
import type { TestFacts } from '../../../src/model/test-facts.ts';
import { CHECKOUT } from './checkout.fixture.ts';

const LIMIT = { timeout: 300_000 };
const ACCOUNT = join(import.meta.dirname, '../lost-locks/account.mjs');

const answerOf = async (program: string, setup: string, ...options: readonly string[]) => {
  const { stdout, stderr, code } = await redlockChaos(
    ...['test', '--json', '--retries', '0', '--infra', 'local', '--only', 'failover', ...options],
    ...['--setup', shellWords(['node', program, setup]), '--', 'node', program],
  );
  if (stdout === '') throw new Error(stderr);
  const { test }: { test: TestFacts } = JSON.parse(stdout);
  const bugs = (test.data?.occurrences ?? []).filter(({ level }) => level === 'bug');
  return { code, bugs: bugs.map(({ breach }) => breach.name), faults: test.data?.faults };
};

it('finds an idempotency key that the Redis of --data forgets', LIMIT, async () => {
  const options = ['--on', 'postgresql', '--data', 'redis', '--request', 'POST /payments'];
  expect(await answerOf(CHECKOUT, 'migrate', ...options)).toMatchObject({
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
  expect(await answerOf(ACCOUNT, 'setup', ...options)).toMatchObject({
    code: 1,
    bugs: ['data:stale-holder'],
  });
});
