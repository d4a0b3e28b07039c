/**
 * `hunt` and `shrink` from the command line. Each test waits for what the command says, so that
 * none depends on the speed of the machine.
 */
// @module-tag nightly
// @sample hands back what it has found
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { leftBehind, RunningCommand, redlockChaos } from '../command.fixture.ts';

const LOCAL = ['--infra', 'local', '--jobs', '2', '--json'];

const interrupted = async (command: RunningCommand, words: string) => {
  await command.says(words);
  command.child.kill('SIGINT');
  const { code, stdout } = await command.finished;
  expect(code).toBe(130);
  return JSON.parse(stdout);
};

it('hands back what it has found on Ctrl-C, and `shrink` finishes it', async () => {
  using hunt = new RunningCommand([
    'hunt',
    '--lock',
    'single-same-token',
    '--seed',
    'a',
    '--only',
    'drawn',
    ...LOCAL,
  ]);
  const { finds } = await interrupted(hunt, 'fencing: shrinking');
  expect(finds).toMatchObject([{ cause: 'fencing', shrunk: false }]);
  expect(hunt.runs).toEqual([join(hunt.folder, finds[0].folder)]);

  using shrink = new RunningCommand(['shrink', ...hunt.runs, ...LOCAL]);
  const { code, stdout, stderr } = await shrink.finished;
  const [find] = JSON.parse(stdout).finds;
  expect(find, stderr).toMatchObject({ cause: 'fencing', shrunk: true, runs: 10 });
  expect(code).toBe(1);

  using run = new RunningCommand([
    'run',
    join(shrink.folder, find.file),
    '--lock',
    'single-same-token',
    ...LOCAL,
  ]);
  expect(JSON.parse((await run.finished).stdout).runs).toMatchObject([
    { verdict: 'violated', mistakes: expect.arrayContaining(['fencing']) },
  ]);
  expect(await leftBehind()).toEqual([]);
});

it('takes its lock from the configuration, and resumes with its seed and figures', async () => {
  const configuration = { 'redlock-chaos.yaml': 'lock: single\n' };
  using first = new RunningCommand(
    ['hunt', '--seed', 'b', '--only', 'drawn', ...LOCAL],
    {},
    configuration,
  );
  const { runs } = await interrupted(first, ': 1 run');
  const state = readFileSync(join(first.folder, '.redlock-chaos', 'hunt.json'), 'utf8');
  const restored = [
    'sh',
    '-c',
    'mkdir .redlock-chaos && mv hunt.json .redlock-chaos && exec "$@"',
    'sh',
  ];
  using second = new RunningCommand(
    ['hunt', '--resume', '--for', '1s', ...LOCAL],
    {},
    { ...configuration, 'hunt.json': state },
    restored,
  );
  const summary = JSON.parse((await second.finished).stdout);
  expect(summary).toMatchObject({ seed: 'b', finds: [] });
  expect(summary.runs).toBeGreaterThanOrEqual(runs);
  expect(await leftBehind()).toEqual([]);
});

it.each([
  [['hunt'], /^redlock-chaos: hunt needs exactly one lock/],
  [
    ['hunt', '--lock', 'single', '--resume', ...LOCAL],
    /^redlock-chaos: --resume: this folder has no hunt to resume/,
  ],
  [['hunt', '--lock', 'single', '--ignore', 'nothing'], /--ignore nothing.*stolen-key/],
  [['shrink', 'nowhere'], /nowhere: not the folder of a run/],
])('refuses %j in one line', async (words, message) => {
  const { code, stderr } = await redlockChaos(...words);
  expect(stderr).toMatch(message);
  expect(code).toBe(64);
});
