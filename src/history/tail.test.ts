import { appendFileSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { Tail } from './tail.ts';

it('returns a line that spans many reads and several calls', () => {
  const folder = mkdtempSync(join(tmpdir(), 'rlc-test-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const file = join(folder, 'c1.out');
  const long = `${'aö'.repeat(100_000)}z`;
  writeFileSync(file, `first\n${long}`);
  using tail = new Tail(file);
  expect(tail.lines()).toEqual(['first']);
  appendFileSync(file, `${long}\n\nlast\nunfinished`);
  expect(tail.lines().map((line) => (line === long + long ? 'long' : line))).toEqual([
    'long',
    'last',
  ]);
});

it('takes no lines from the next file that gets its descriptor', () => {
  const closed = new Tail(import.meta.filename);
  closed[Symbol.dispose]();
  using next = new Tail(import.meta.filename);
  expect(closed.lines()).toEqual([]);
  expect(next.lines()).not.toEqual([]);
});
