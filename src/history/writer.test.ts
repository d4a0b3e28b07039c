import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import type { Clock } from '../model/time.ts';
import { HistoryWriter } from './writer.ts';

it("keeps a late line out of the next run's history", () => {
  const folder = mkdtempSync(join(tmpdir(), 'rlc-test-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const open = (name: string) =>
    new HistoryWriter({
      file: join(folder, name),
      writer: 'nemesis',
      incarnation: 1,
      clock: {} as Clock,
    });
  const ended = open('ended');
  ended[Symbol.dispose]();
  using next = open('next');
  ended.append({ type: 'milestone', step: 'late', what: 'settled', detail: '' }, 1);
  next.append({ type: 'milestone', step: 'own', what: 'settled', detail: '' }, 2);
  expect(readFileSync(join(folder, 'next'), 'utf8').match(/late|own/g)).toEqual(['own']);
});
