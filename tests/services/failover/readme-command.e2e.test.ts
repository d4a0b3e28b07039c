/**
 * The README's command in the folder of a project. tests/documentation/readme.e2e.test.ts follows
 * the whole example, which takes minutes.
 */
// @module-tag long
// @module-tag quick
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { stringify } from 'yaml';
import { leftBehind, RunningCommand } from '../../../src/cli/command.fixture.ts';
import { expectRun } from '../../../src/cli/expect-run.fixture.ts';
import { shellWords } from '../../../src/model/shell-words.ts';
import type { JsonDocument } from '../../../src/report/formats/json.ts';

const SHOP = ['node', join(import.meta.dirname, 'shop.mjs')];
const DEMOTED = 'recovery/demoted';

const CONFIGURATION = stringify({
  command: shellWords(SHOP),
  setup: shellWords([...SHOP, 'migrate']),
  on: 'managed',
  data: 'postgresql',
  request: 'POST /buy',
});

it('finds the stock that a failover spoils, and the client that stays with the old primary', async () => {
  const options = ['--infra', 'local', '--jobs', '1', '--retries', '0', '--json'];
  const only = ['--only', `failover,${DEMOTED}`];
  using command = new RunningCommand(
    ['run', '--scenario', 'failover', ...only, ...options],
    {},
    { 'redlock-chaos.yaml': CONFIGURATION },
  );
  const { code, stdout, stderr } = await command.finished;
  if (stdout === '') throw new Error(stderr);
  const { runs, questions, answer }: JsonDocument = JSON.parse(stdout);
  const runOf = (start: string) => runs.find(({ scenario }) => scenario.startsWith(start));
  expectRun(runOf('data/failover'), { verdict: 'violated' });
  expectRun(runOf(DEMOTED), { verdict: 'unavailable' });
  expect(questions.filter(({ outcome }) => outcome !== 'not-tested')).toMatchObject([
    { id: 'failover', outcome: 'bug' },
    { id: 'recovery', outcome: 'precaution' },
  ]);
  expect(answer.problems.filter(({ state }) => state !== 'note')).toMatchObject([
    { number: 1, state: 'fails', harm: 'wrong-data', cause: 'bug' },
    {
      number: 2,
      state: 'fails',
      harm: 'outage',
      title: expect.stringContaining('(ioredis)'),
      in: [DEMOTED],
    },
  ]);
  expect(code).toBe(1);
  expect(await leftBehind()).toEqual([]);
});
