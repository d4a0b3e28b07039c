import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { makeOutputFolder, RUNS } from './runs-folder.ts';

it('keeps git away from the runs, and from no other output', () => {
  const cwd = mkdtempSync(join(tmpdir(), 'rlc-test-'));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  for (const folder of [join(RUNS, 'preflight'), 'reports']) {
    makeOutputFolder(join(cwd, folder));
    writeFileSync(join(cwd, folder, 'output'), '');
  }
  const git = (...words: string[]) => execFileSync('git', words, { cwd, encoding: 'utf8' });
  git('init', '--quiet');
  expect(git('ls-files', '--others', '--exclude-standard')).toBe('reports/output\n');
});
