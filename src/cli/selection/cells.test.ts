import { writeFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { SCENARIOS } from '../../../chaos/catalogue.ts';
import { customLockDefinition } from '../../planning/custom-lock-definition.ts';
import { DEFAULTS, type RunFlags } from '../run-flags.ts';
import { useWorkingFolder } from '../working-folder.fixture.ts';
import { cellsOf } from './cells.ts';

useWorkingFolder();

const select = async (scenario: string, lock: string, more: Partial<RunFlags> = {}) => {
  const flags = { ...DEFAULTS, scenario: scenario.split(','), lock: lock.split(','), ...more };
  const { cells, skipped } = await cellsOf(flags, SCENARIOS);
  return {
    cells: cells.map(({ plan }) => `${plan.scenario.name} on ${plan.lock.name}`),
    skipped: skipped.map((run) => `${run.scenario} on ${run.lock}`),
  };
};

it('runs what fits of several scenarios and locks, and lists the rest', async () => {
  expect(await select('failover,latency', 'single,redlock')).toEqual({
    cells: ['failover on redlock', 'latency on single', 'latency on redlock'],
    skipped: ['failover on single'],
  });
  expect(await select('failover', 'single,redlock')).toEqual({ cells: ['failover on redlock'], skipped: ['failover on single'] });
});

it.each([
  ['failover', 'single', {}, /^the lock single is for one Redis.*Locks that fit failover: sentinel/],
  ['failover,split-brain', 'single', {}, /^the lock single is for one Redis.*Locks that fit failover: sentinel/],
  ['failover,latency', 'redlock,singel', {}, /^no lock is called "singel"\. Did you mean single\?/],
  ['baseline,latency', 'single,redlock', { contenders: 0 }, /^--contenders 0: not a number of contenders/],
])('refuses %s on %s %j: nothing is left, or a name is wrong', async (scenario, lock, more, sentence) => {
  await expect(select(scenario, lock, more)).rejects.toMatchObject({ exitCode: 64, sentence: expect.stringMatching(sentence) });
});

it('lists a file beside all that has no story for the servers of a custom lock', async () => {
  writeFileSync('mine.yaml', 'name: mine\nlocks: [sentinel]\nstories: { sentinel: { expect: holds } }\n');
  const traits = { word: 'lock', extends: false, key: 'lock', sameValue: false, fenced: false };
  const lock = customLockDefinition({ source: { kind: 'program', command: ['worker'] }, on: 'single', traits });
  const { cells, skipped } = await cellsOf({ ...DEFAULTS, scenario: ['all', './mine.yaml'] }, SCENARIOS, async () => lock);
  expect(cells.length).toBeGreaterThan(1);
  expect(skipped).toContainEqual({ scenario: 'mine', lock: 'worker', reason: expect.stringMatching(/mine is about Sentinel/) });
  expect(skipped.map(({ scenario }) => scenario)).not.toContain('failover');
});

it('checks the names of locks in a file only if the command names none', async () => {
  const of = (locks: string, expected: string): void =>
    writeFileSync('mine.yaml', `name: mine\nlocks: [${locks}]\nexpect: { ${expected}: holds }\nstories: { single: { expect: holds } }\n`);
  const run = () => cellsOf({ ...DEFAULTS, scenario: ['./mine.yaml'] }, SCENARIOS);
  of('singel, redlock', 'single');
  expect(await select('./mine.yaml', 'single')).toEqual({ cells: ['mine on single'], skipped: [] });
  await expect(run()).rejects.toMatchObject({ sentence: expect.stringMatching(/"singel"\. Did you mean single\?/) });
  of('single', 'singl');
  await expect(run()).rejects.toMatchObject({ sentence: expect.stringMatching(/"singl"\. Did you mean single\?/) });
});

it('refuses wrong names in a file only if the command uses one, and then lists them all', async () => {
  const unused = 'sentinel: { steps: [{ inject: { kind: kill, nodes: db } }], expect: holds }';
  writeFileSync('mine.yaml', `name: mine\nlocks: [singel]\nstories:\n  single: { expect: holds }\n  ${unused}\n`);
  expect(await select('./mine.yaml', 'single')).toEqual({ cells: ['mine on single'], skipped: [] });
  await expect(cellsOf({ ...DEFAULTS, scenario: ['./mine.yaml'] }, SCENARIOS)).rejects.toMatchObject({
    choices: [expect.stringMatching(/^\.\/mine\.yaml:2:9: locks: /), expect.stringMatching(/^\.\/mine\.yaml:5:47: nodes: /)],
  });
});
