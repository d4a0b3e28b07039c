import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { copyLogs, shortenLogs } from './stored-logs.ts';

const LONG = `first\n${'.'.repeat(5_000_000)}\nlast`;
const SHORTENED = 'first\n[redlock-chaos has left out 5000001 bytes here]\nlast';

const folderWith = (files: Readonly<Record<string, string>>): string => {
  const folder = mkdtempSync(join(tmpdir(), 'rlc-test-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  return folder;
};

const read = (folder: string, name: string): string => readFileSync(join(folder, name), 'utf8');

it('copies a long log without its middle, and says so', () => {
  const to = folderWith({});
  copyLogs(folderWith({ 'c1.out': LONG, 'c2.log': 'short', 'work.jsonl': LONG }), to);
  expect(read(to, 'c1.out').slice(0, 100)).toBe(SHORTENED);
  expect(read(to, 'c2.log')).toBe('short');
  expect(read(to, 'work.jsonl')).toHaveLength(LONG.length);
});

it('cuts no line, and so no secret, and shortens a log only once', () => {
  const line = 'key=rk_test_Zq9f8a7b6c5d4eXw31';
  const folder = folderWith({ 'setup.log': `${line}\n`.repeat(200_000) });
  shortenLogs(folder);
  shortenLogs(folder);
  expect(new Set(read(folder, 'setup.log').trimEnd().split('\n'))).toEqual(
    new Set([line, '[redlock-chaos has left out 4037316 bytes here]']),
  );
});
