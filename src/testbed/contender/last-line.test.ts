/**
 * After its last event a contender writes nothing more, so that the number of events it reports is
 * right.
 */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { HistoryWriter } from '../../history/writer.ts';
import { pause } from '../../model/deadline.ts';
import { clockFrom, newOrigin } from '../../model/time.ts';
import { Recorder } from './recorder.ts';

it('writes no gap after the last event', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'rlc-test-'));
  const file = join(folder, 'history.jsonl');
  const clock = clockFrom(newOrigin());
  const writer = new HistoryWriter({ file, writer: 'c1', incarnation: 1, clock });
  using recorder = new Recorder(writer, clock, () => {});
  const count = recorder.end({ type: 'stopped', pid: 1 });
  for (const end = performance.now() + 100; performance.now() < end;);
  await pause(30);
  expect(readFileSync(file, 'utf8').trimEnd().split('\n')).toHaveLength(count);
  writer[Symbol.dispose]();
  rmSync(folder, { recursive: true });
});
