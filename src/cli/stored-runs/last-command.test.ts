import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { result } from '../../report/result.fixture.ts';
import { DEFAULTS } from '../run-flags.ts';
import { useWorkingFolder } from '../working-folder.fixture.ts';
import { onlyLastRun, readLastCommand, writeLastCommand } from './last-command.ts';

useWorkingFolder();

const said: string[] = [];
const say = (line: string): void => void said.push(line);

/** The runs of a command, whose folders are still there. */
const made = (...names: readonly string[]): void => {
  for (const name of names) mkdirSync(join('.redlock-chaos', name), { recursive: true });
  writeLastCommand([], DEFAULTS, {
    seed: 'x',
    runs: names.map((name) => result({ folder: join(process.cwd(), '.redlock-chaos', name) })),
    skipped: [],
    say,
  });
};

it('knows the runs of the last command that made some', () => {
  made('old');
  made('one', 'two');
  writeLastCommand([], DEFAULTS, { seed: 'x', runs: [], skipped: [], say });
  expect(onlyLastRun).toThrow(
    expect.objectContaining({
      exitCode: 64,
      sentence: 'the last command made 2 runs. Name one of these:',
      choices: ['.redlock-chaos/one', '.redlock-chaos/two'],
    }),
  );
  rmSync(join('.redlock-chaos', 'one'), { recursive: true });
  expect(onlyLastRun()).toBe('.redlock-chaos/two');
  rmSync(join('.redlock-chaos', 'two'), { recursive: true });
  expect(onlyLastRun).toThrow(/the folders of the last runs were removed/);
});

it('says so where there is none, or the file is damaged', () => {
  expect(onlyLastRun).toThrow(
    expect.objectContaining({ exitCode: 64, message: 'no run was made in this folder yet' }),
  );
  made('one');
  writeFileSync(join('.redlock-chaos', 'last.json'), '{"runs":[{}]}');
  expect(onlyLastRun).toThrow(/^\.redlock-chaos\/last\.json: runs\.0\.folder: /);
});

it('loses no result where the file cannot be written', () => {
  mkdirSync(join('.redlock-chaos', 'last.json'), { recursive: true });
  made('one');
  expect(said).toEqual(['cannot write .redlock-chaos/last.json: EISDIR']);
});

it('keeps the skipped runs, for the answer of `report`', () => {
  const skipped = [{ scenario: 'failover', lock: 'single', reason: 'it needs Sentinel' }];
  mkdirSync('.redlock-chaos', { recursive: true });
  writeLastCommand([], DEFAULTS, { seed: 'x', runs: [result()], skipped, say });
  expect(readLastCommand().results.skipped).toEqual(skipped);
});

it('remembers whether only failures were repeated', () => {
  mkdirSync('.redlock-chaos', { recursive: true });
  const isRepeat = [{ isRepeat: true } as const, {}].map((more) => {
    writeLastCommand([], DEFAULTS, { seed: 'x', runs: [result()], skipped: [], ...more, say });
    return readLastCommand().results.isRepeat;
  });
  expect(isRepeat).toEqual([true, undefined]);
});
