/**
 * On an emulated macOS, runs in Docker have the verdicts that they have on Linux, and local mode is
 * refused.
 */
// @module-tag nightly
// @sample breaks our lock on Sentinel
// @sample refuses ["setup"]
import { readdirSync } from 'node:fs';
import { afterAll, describe, expect, it } from 'vitest';
import { type Finished, leftBehind, RunningCommand } from '../../src/cli/command.fixture.ts';
import { expectRuns } from '../../src/cli/expect-run.fixture.ts';
import { engineAnswers } from '../../src/servers/runtime/docker/engine.ts';
import { EmulatedMacos } from './macos.fixture.ts';

const WORKER = new URL('macos/worker.py', import.meta.url).pathname;

const macos = new EmulatedMacos();

afterAll(async () => {
  const files = readdirSync(macos.temporaryFolder);
  macos[Symbol.dispose]();
  expect([...files, ...(await leftBehind())]).toEqual([]);
});

const redlockChaos = async (...words: readonly string[]): Promise<Finished> => {
  using command = new RunningCommand(words, macos.env);
  return await command.finished;
};

describe.runIf(await engineAnswers())('a failover in Docker', () => {
  it.concurrent.each([
    ['our lock on Sentinel', ['--lock', 'sentinel'], true],
    ['a lock in Python', ['--on', 'sentinel', '--allow-unguarded', '--', 'python3', WORKER], false],
  ])('breaks %s', async (_, lock, asExpected) => {
    const { code, stdout, stderr } = await redlockChaos(
      'run',
      'failover',
      '--infra',
      'docker',
      '--retries',
      '0',
      '--json',
      ...lock,
    );
    if (stdout === '') throw new Error(stderr);
    const { runs, failure } = JSON.parse(stdout);
    expect(failure).toBeUndefined();
    expectRuns(runs, [{ verdict: 'violated', asExpected }]);
    expect(code).toBe(asExpected ? 0 : 1);
    expect(macos.refusedByPs).toBe('');
  });
});

it.each([
  [
    ['run', 'failover', '--lock', 'sentinel', '--infra', 'local'],
    /local mode needs Linux .*, and this is darwin\. Start Docker/,
  ],
  [['setup'], /without Docker, servers run on Linux only\. Install Docker/],
])('refuses %j in one line', async (words, message) => {
  const { code, stdout, stderr } = await redlockChaos(...words);
  expect(stderr).toMatch(message);
  expect({ code, stdout, lines: stderr.trimEnd().split('\n').length }).toEqual({
    code: 64,
    stdout: '',
    lines: 1,
  });
});
