import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { Talk } from '../judge/duties/talk.fixture.ts';
import type { Batch } from './batch.ts';
import type { PlannedTrial } from './planned-trial.ts';
import { TrialQueue } from './trial-queue.ts';
import { claimUntilFind } from './until-find.ts';

const clean = () => new Talk({ ttl: 3_000 }).take('c1');

it.each([
  ['no breach', clean, true],
  [
    'a known breach',
    () => clean().wait(3_100).change({ what: 'expired' }).take('c2').give('c1').wait(500),
    false,
  ],
])('decides whether plain trials follow a series with %s', async (_, talk, follows) => {
  const folder = mkdtempSync(join(tmpdir(), 'rlc-test-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const history = join(folder, 'history.jsonl');
  writeFileSync(
    history,
    talk()
      .events.map((event) => `${JSON.stringify(event)}\n`)
      .join(''),
  );
  const trials = [
    { name: 'first' },
    { name: 'probe', series: 'probes' },
    { name: 'plain' },
  ] as PlannedTrial[];
  const queue = new TrialQueue(trials, { timeOf: () => 1, startTime: 1_000 });
  queue.open();
  const batch = queue.open() as Batch;
  expect(await claimUntilFind(batch, () => false)('plain', history)).toBe(follows);
});
