import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { HistoryBuilder } from '../../../history/history-builder.fixture.ts';
import { FOREIGN_DELETE } from '../../../report/breach.fixture.ts';
import { check, result } from '../../../report/result.fixture.ts';
import { outcomeOfBatch } from './batch-outcome.ts';

// Lines 3 and 6 are the faults of the two trials.
it.each([
  ['the fault of the first trial, before the second has injected its own', [3, 5], 'first'],
  ['no fault', [5], 'second'],
  ['the fault of the first trial, and a line after the next fault', [3, 7], 'second'],
])('finds the trial of a breach whose proof has %s', async (_, lines, expected) => {
  const { events } = new HistoryBuilder()
    .line('nemesis', { type: 'milestone', step: 'first', what: 'triggered', detail: '' })
    .fault('first', 'inject')
    .line('nemesis', { type: 'milestone', step: 'second', what: 'triggered', detail: '' })
    .enter('c1')
    .fault('second', 'inject')
    .enter('c2');
  const folder = mkdtempSync(join(tmpdir(), 'rlc-test-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(
    join(folder, 'history.jsonl'),
    events.map((event) => `${JSON.stringify(event)}\n`).join(''),
  );
  const breach = FOREIGN_DELETE;
  const finding = {
    check: 'release',
    class: 'foreign-delete',
    text: '',
    contenders: ['c1'],
    lines,
    counts: true,
    breach,
  } as const;
  const trials = ['first', 'second'].map(
    (name) => ({ name, trial: { phase: 'waiting', fault: 'late-request' } }) as const,
  );
  const { suspicions } = await outcomeOfBatch(
    result({ folder, checks: [check('release', 'fail', '', '', [finding])] }),
    trials,
    join(folder, 'history.jsonl'),
  );
  expect(suspicions).toMatchObject([{ trials, blamed: { name: expected } }]);
});
