// @module-tag nightly
// @sample passes a fence on etcd
/** The trials of the data on locks that end with a session, from the command line. */
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { redlockChaos } from '../../../src/cli/command.fixture.ts';
import { shellWords } from '../../../src/model/shell-words.ts';
import type { TestFacts } from '../../../src/model/stored/test-facts.ts';

const LIMIT = { timeout: 300_000 };
const ACCOUNT = ['node', join(import.meta.dirname, 'account.mjs')];

interface Account {
  readonly on: string;
  readonly lock: string;
  readonly form?: 'alone' | 'fenced' | 'late-token';
  readonly options?: readonly string[];
}

const answerOf = async (
  { on, lock, form = 'alone', options = [] }: Account,
  situations: string,
) => {
  const { stdout, stderr, code } = await redlockChaos(
    ...['test', '--json', '--retries', '0', '--infra', 'local', '--on', on],
    ...(on.startsWith('postgresql') ? [] : ['--data', 'postgresql']),
    ...['--setup', shellWords([...ACCOUNT, 'setup']), '--request', 'POST /withdrawals'],
    ...['--env', `LOCK=${lock}`, '--env', `FORM=${form}`, ...options],
    ...['--only', situations, '--require', situations, '--', ...ACCOUNT],
  );
  if (stdout === '') throw new Error(stderr);
  const { test }: { test: TestFacts } = JSON.parse(stdout);
  const bugs = (test.data?.occurrences ?? []).filter(({ level }) => level === 'bug');
  return { code, stderr, bugs: bugs.map(({ breach }) => breach) };
};

it.for(['etcd', 'zookeeper', 'consul'])('passes a fence on %s', LIMIT, async (on) => {
  const account = { on, lock: on, form: 'fenced' } as const;
  const { code, stderr } = await answerOf(account, 'holder-paused,failover');
  expect(code, stderr).toBe(0);
});

it('takes no token for a race if each trial gets fresh servers', LIMIT, async () => {
  const options = ['--env', 'SECOND_DATABASE=1'];
  const account = { on: 'etcd', lock: 'etcd', form: 'fenced', options } as const;
  const { code, stderr } = await answerOf(account, 'failover');
  expect(stderr).toContain('fresh servers');
  expect(code, stderr).toBe(0);
});

it.for([
  ['etcd', 'etcd', 'create revision'],
  ['zookeeper', 'zookeeper', 'czxid'],
  ['consul', 'consul', 'ModifyIndex'],
  ['redis', 'single', 'in the script that takes the lock'],
] as const)('finds a token that is read late from %s', LIMIT, async ([lock, on, remedy]) => {
  const { code, bugs } = await answerOf({ on, lock, form: 'late-token' }, 'holder-paused');
  expect(bugs).toMatchObject([{ name: 'data:stale-holder' }]);
  expect(bugs[0]?.advice).toMatch(/^If the delayed read fetches a fencing token/);
  expect(bugs[0]?.advice).toContain(remedy);
  expect(code).toBe(1);
});

it.for([
  ['server-restart', 'postgresql-single'],
  ['failover', 'postgresql'],
] as const)('finds an advisory lock that a %s frees', LIMIT, async ([situation, on]) => {
  const { code, bugs } = await answerOf({ on, lock: 'advisory' }, situation);
  expect(bugs).toMatchObject([
    { name: 'data:stale-holder', advice: expect.stringContaining('pg_advisory_xact_lock') },
  ]);
  expect(code).toBe(1);
});

it('blames the shared session behind PgBouncer', LIMIT, async () => {
  const { code, bugs } = await answerOf(
    { on: 'postgresql-pooled', lock: 'advisory' },
    'holder-paused',
  );
  expect(bugs[0]?.title).toContain('PgBouncer');
  expect(bugs[0]?.advice).toContain('pg_advisory_xact_lock');
  expect(bugs[0]?.proof.flatMap(({ decides }) => decides ?? [])).toEqual(['read', 'write']);
  expect(code).toBe(1);
});

it('passes that remedy behind PgBouncer', LIMIT, async () => {
  const account = { on: 'postgresql-pooled', lock: 'transaction' };
  const { code, stderr } = await answerOf(account, 'holder-paused,server-restart');
  expect(code, stderr).toBe(0);
});
