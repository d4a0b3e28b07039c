/** The commands that need no more words, one after the other in one folder. */
import { spawnSync } from 'node:child_process';
import { expect, it } from 'vitest';
import type { RunResult } from '../../model/verdict.ts';
import { BIN, RunningCommand } from '../command.fixture.ts';

const CONFIGURATION =
  'scenario: baseline\nlock: [single, always-granted]\nexpect: holds\ninfra: local\n';

it('`run` takes the configuration, and `report`, `check`, `--last-failed` and `--replay last` its runs', async () => {
  using run = new RunningCommand(['run'], {}, { 'redlock-chaos.yaml': CONFIGURATION });
  const next = (...words: readonly string[]) =>
    spawnSync(process.execPath, [BIN, ...words], {
      cwd: run.folder,
      stdio: ['ignore', 'pipe', 'pipe'],
      encoding: 'utf8',
    });
  const locksOf = (...words: readonly string[]): string[] =>
    JSON.parse(next(...words).stdout).runs.map(({ lock }: RunResult) => lock);

  expect(await run.finished).toMatchObject({ code: 1 });
  expect(locksOf('report', '--report', 'json')).toEqual(['single', 'always-granted']);
  expect(next('check')).toMatchObject({
    status: 64,
    stderr: expect.stringMatching(/baseline-single.*baseline-always-granted/s),
  });
  expect(locksOf('run', '--last-failed', '--json')).toEqual(['always-granted']);
  expect(locksOf('run', '--replay', 'last', '--json')).toEqual(['always-granted']);
});
