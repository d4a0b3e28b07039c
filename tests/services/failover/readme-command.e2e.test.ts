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
import { failoversOf, failoversOfData } from '../../../src/faults/server-failures/catalogue.ts';
import { shellWords } from '../../../src/model/shell-words.ts';
import { kindNameOf } from '../../../src/model/situation-names.ts';
import type { JsonDocument } from '../../../src/report/formats/json.ts';

const SHOP = ['node', join(import.meta.dirname, 'shop.mjs')];
const DEMOTED = 'recovery/demoted';

/** The command ignores `only`, so the configuration has to skip each of these. */
const OTHER_KINDS = [
  ...failoversOf({ on: 'managed', names: [], hasDataServer: true }),
  ...failoversOfData('managed', 'postgresql'),
]
  .filter((failover) => !('whyNot' in failover))
  .map(kindNameOf)
  .filter((kind) => kind !== DEMOTED);

const CONFIGURATION = stringify({
  command: shellWords(SHOP),
  setup: shellWords([...SHOP, 'migrate']),
  on: 'managed',
  data: 'postgresql',
  request: 'POST /buy',
  // The limit ends the wait for a stuck instance, which would otherwise take 90 s.
  'recover-within': '3s',
  skip: OTHER_KINDS,
});

it('finds the stock that a failover spoils, and the client that stays with the old primary', async () => {
  const options = ['--infra', 'local', '--jobs', '1', '--retries', '0', '--json'];
  using command = new RunningCommand(
    ['run', '--scenario', 'failover', ...options],
    {},
    { 'redlock-chaos.yaml': CONFIGURATION },
  );
  const { code, stdout, stderr } = await command.finished;
  if (stdout === '') throw new Error(stderr);
  const { runs, questions = [] }: JsonDocument = JSON.parse(stdout);
  const runOf = (start: string) => runs.find(({ scenario }) => scenario.startsWith(start));
  expectRun(runOf('data/failover'), { verdict: 'violated' });
  expectRun(runOf(DEMOTED), { verdict: 'unavailable' });
  expect(questions.filter(({ outcome }) => outcome !== 'not-tested')).toMatchObject([
    { id: 'failover', outcome: 'bug' },
    { id: 'recovery', outcome: 'too-slow' },
  ]);
  expect(code).toBe(1);
  expect(await leftBehind()).toEqual([]);
});
