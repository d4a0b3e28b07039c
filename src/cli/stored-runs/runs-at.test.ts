import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { result } from '../../report/result.fixture.ts';
import { runsAt } from './runs-at.ts';

let folder = '';
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'rlc-test-'));
});
afterEach(() => rmSync(folder, { recursive: true }));

it('counts a run that was repeated once, by the result that has its tries', async () => {
  const tries = ['one', 'two'].map((name) => ({
    folder: join(folder, name),
    seed: 's',
    verdict: 'holds' as const,
    exitCode: 0 as const,
  }));
  for (const name of ['one', 'two']) {
    mkdirSync(join(folder, name));
    const run = result({ folder: join(folder, name), ...(name === 'two' && { tries }) });
    writeFileSync(join(folder, name, 'result.json'), JSON.stringify(run));
    writeFileSync(join(folder, name, 'run.json'), '{}');
    writeFileSync(join(folder, name, 'history.jsonl'), '');
  }
  expect((await runsAt(folder)).runs.map((run) => run.folder.split('/').at(-1))).toEqual(['two']);
});
