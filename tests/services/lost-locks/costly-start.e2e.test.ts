// @module-tag nightly
// @sample plays several lost locks in one run on managed
/** The trials that lose a lock in a failover, for an application whose start is costly. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { redlockChaos } from '../../../src/cli/command.fixture.ts';
import { shellWords } from '../../../src/model/shell-words.ts';
import type { TestFacts } from '../../../src/model/stored/test-facts.ts';
import { temporaryFolder } from '../../documentation/reader.fixture.ts';

const LIMIT = { timeout: 600_000 };
const ACCOUNT = ['node', join(import.meta.dirname, 'costly-account.mjs')];

const answerOf = async (on: string, form: 'atomic' | 'stale') => {
  const log = join(temporaryFolder(), 'starts');
  const { stdout, stderr, code } = await redlockChaos(
    ...['test', '--json', '--infra', 'local', '--on', on, '--data', 'postgresql', '--jobs', '1'],
    ...['--setup', shellWords([...ACCOUNT, 'setup']), '--request', 'POST /withdrawals'],
    ...['--env', `STARTS=${log}`, '--env', `FORM=${form}`],
    ...['--only', 'failover', '--require', 'failover', '--', ...ACCOUNT],
  );
  if (stdout === '') throw new Error(stderr);
  const { data }: TestFacts = JSON.parse(stdout).test;
  const bugs = (data?.occurrences ?? []).filter(({ level }) => level === 'bug');
  const runs = readFileSync(log, 'utf8').trim().split('\n').length / 2;
  return { code, stderr, runs, faults: data?.faults, bugs: bugs.map(({ breach }) => breach.name) };
};

it.for(['managed', 'sentinel'])('plays several lost locks in one run on %s', LIMIT, async (on) => {
  const { code, stderr, runs, faults } = await answerOf(on, 'atomic');
  const { trials = 0, held } = faults?.['failover'] ?? {};
  expect(trials, stderr).toBeGreaterThanOrEqual(5);
  expect(held, stderr).toBe(trials);
  expect(runs, stderr).toBeLessThan(trials);
  expect(code, stderr).toBe(0);
});

it('still finds the write that a lost lock makes stale', LIMIT, async () => {
  const { code, runs, faults, bugs } = await answerOf('managed', 'stale');
  expect(bugs, JSON.stringify({ code, runs, faults })).toEqual(['data:stale-holder']);
  expect(code).toBe(1);
});
