import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeEach, expect, it } from 'vitest';

let cwd = '';
beforeEach(() => {
  cwd = mkdtempSync(join(tmpdir(), 'rlc-test-'));
  return () => rmSync(cwd, { recursive: true });
});

const storedHistory = (): string => readFileSync(join(cwd, 'run', 'history.jsonl'), 'utf8');

const from = (file: string): string => JSON.stringify(import.meta.resolve(file));

/** The folders last as long as their process, so each case has its own. */
const runCommand = (script: string): string => {
  for (const name of ['run', 'tmp']) mkdirSync(join(cwd, name));
  const program = `
    import { readFileSync, statSync, writeFileSync } from 'node:fs';
    import { commandMask } from ${from('./command-mask.ts')};
    import { openPrivateFolder, realHistoryOf, removeRun, storeRun } from ${from('./private-folders.ts')};
    const folder = openPrivateFolder('run');
    writeFileSync(realHistoryOf('run'), '["key:zebraQuiltMango"]\\n');
    ${script}`;
  const env = { ...process.env, TMPDIR: join(cwd, 'tmp') };
  return execFileSync(process.execPath, ['--eval', program], { cwd, env, encoding: 'utf8' });
};

const LEARN = "commandMask.addSecret('KEY', 'zebraQuiltMango');";
const MASKED = '["key:[secret-KEY-1]"]\n';

it('keeps the real history for the command, where no other user can read it', () => {
  const output = runCommand(`${LEARN} await storeRun('run');
    console.log((statSync(folder + '/..').mode & 0o777).toString(8));
    console.log(readFileSync(realHistoryOf('run'), 'utf8').trim());`);
  expect(output).toBe('700\n["key:zebraQuiltMango"]\n');
  expect(storedHistory()).toBe(MASKED);
  expect(readdirSync(join(cwd, 'tmp'))).toEqual([]);
});

it('masks a stored run as soon as a further secret is known', () => {
  const show = "process.stdout.write(readFileSync('run/history.jsonl'));";
  expect(runCommand(`await storeRun('run'); ${LEARN} ${show}`)).toBe(MASKED);
});

it('stores a run that an error has left unfinished', () => {
  runCommand(LEARN);
  expect(storedHistory()).toBe(MASKED);
});

it('does not bring a removed run back', () => {
  runCommand("removeRun('run');");
  expect(readdirSync(cwd, { recursive: true })).toEqual(['tmp']);
});
