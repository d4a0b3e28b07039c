import { writeFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { SCENARIOS } from '../../../chaos/catalogue.ts';
import type { RunFlags } from '../run-flags.ts';
import { useWorkingFolder } from '../working-folder.fixture.ts';
import { chooseScenarios } from './choose-scenarios.ts';

useWorkingFolder();

const chosen = async (flags: Pick<RunFlags, 'scenario' | 'skip'>): Promise<string[]> =>
  (await chooseScenarios(flags, SCENARIOS)).scenarios.map(({ name }) => name);

it('leaves out what --skip names', async () => {
  const all = SCENARIOS.map(({ name }) => name);
  expect(await chosen({ skip: ['failover/failover', 'latency'] })).toEqual(
    all.filter((name) => name !== 'failover' && name !== 'latency'),
  );
  expect(await chosen({ scenario: ['baseline', 'latency'], skip: ['failover'] })).toEqual([
    'baseline',
    'latency',
  ]);
});

it('takes files beside all', async () => {
  writeFileSync(
    'mine.yaml',
    'name: mine\nlocks: [single]\nstories: { single: { expect: holds } }\n',
  );
  const all = SCENARIOS.map(({ name }) => name);
  expect(await chosen({ scenario: ['all', './mine.yaml'] })).toEqual([...all, 'mine']);
  expect(await chosen({ scenario: ['./mine.yaml', 'failover', 'all'], skip: ['latency'] })).toEqual(
    ['mine', 'failover', ...all.filter((name) => name !== 'failover' && name !== 'latency')],
  );
});

it('lists the mistakes of all files and names at once', async () => {
  writeFileSync('one.yaml', 'name: one\nstories: { single: { expect: hold } }\n');
  writeFileSync('two.yaml', 'nme: two\nstories: { single: { expect: hold } }\n');
  await expect(
    chosen({ scenario: ['one.yaml', 'baseline', 'failovr', 'two.yaml'] }),
  ).rejects.toMatchObject({
    exitCode: 64,
    sentence: '3 scenarios have mistakes:',
    choices: [
      /^one.yaml:2:/,
      /Did you mean failover/,
      /^two.yaml: 2 mistakes/,
      /^ {2}two.yaml:1:/,
      /^ {2}two.yaml:2:/,
    ].map((line) => expect.stringMatching(line)),
  });
});

it.each([
  [
    { skip: ['failovr'] },
    'no scenario is called "failovr". Did you mean failover? `npx redlock-chaos list` lists them all.',
  ],
  [
    { scenario: ['all', 'failover'], skip: ['failover'] },
    '--scenario failover asks for what --skip failover leaves out. Leave out one of them.',
  ],
  [{ skip: SCENARIOS.map(({ name }) => name) }, '--skip leaves no scenario to run'],
])('refuses %#', async (flags, sentence) => {
  await expect(chosen(flags)).rejects.toMatchObject({ exitCode: 64, sentence });
});
