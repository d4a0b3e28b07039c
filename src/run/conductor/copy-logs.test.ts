import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { copyLogs } from './copy-logs.ts';

const newFolder = (): string => {
  const folder = mkdtempSync(join(tmpdir(), 'rlc-test-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  return folder;
};

it('leaves out the middle of a long log, and says so', () => {
  const from = newFolder();
  const to = newFolder();
  writeFileSync(join(from, 'c1.log'), `first${'.'.repeat(5_000_000)}last`);
  writeFileSync(join(from, 'c2.log'), 'short');
  copyLogs(from, to);
  expect(readFileSync(join(to, 'c1.log'), 'utf8').replaceAll('.', '')).toBe(
    'first\n[redlock-chaos has left out 2837321 bytes here]\nlast',
  );
  expect(readFileSync(join(to, 'c2.log'), 'utf8')).toBe('short');
});
