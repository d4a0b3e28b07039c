import { mkdirSync, readdirSync, utimesSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, it } from 'vitest';
import { RUNS } from '../../model/runs-folder.ts';
import { useWorkingFolder } from '../working-folder.fixture.ts';
import { removeRunsOlderThan, sizeOfRunsInWords } from './old-runs.ts';

useWorkingFolder();

const DAY = 86_400_000;

const store = (path: string, days: number, text = ''): void => {
  const file = join(RUNS, path);
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, text);
  const at = new Date(Date.now() - days * DAY);
  utimesSync(file, at, at);
};

it('removes old runs and answers, and nothing else', () => {
  store('0101-0300-failover-a/history.jsonl', 9);
  store('0101-0300-failover-a/logs/c1.log', 9, 'x'.repeat(2e6));
  store('answer-aaaaaa.json', 9);
  const kept = [
    ['0108-0300-failover-a/history.jsonl', 1],
    ['0101-0300-under-way/run.json', 9],
    ['my-copy/history.jsonl', 9],
    ['report.html', 9],
  ] as const;
  for (const [path, days] of kept) store(path, days);

  const { runs, bytes } = removeRunsOlderThan(7 * DAY);

  expect(runs).toBe(1);
  expect(bytes).toBeGreaterThanOrEqual(2e6);
  expect(readdirSync(RUNS)).toEqual(kept.map(([path]) => path.split('/')[0]).sort());
});

it('keeps the last result, however old it is', () => {
  for (const name of ['0101-0300-a', '0101-0300-a-2', '0101-0300-b']) {
    store(`${name}/history.jsonl`, 9);
  }
  store('answer-abcdef.json', 9);
  store('last.json', 9, JSON.stringify({ runs: [{ folder: '0101-0300-a-2' }] }));
  const answer = { answerId: 'abcdef', runs: [{ folder: `${RUNS}/0101-0300-b` }] };
  store('last-test.json', 9, JSON.stringify(answer));

  expect(removeRunsOlderThan(0).runs).toBe(1);

  expect(readdirSync(RUNS)).not.toContain('0101-0300-a');
  expect(readdirSync(RUNS)).toContain('answer-abcdef.json');
});

it('says what the runs take only once that is much', () => {
  expect(sizeOfRunsInWords(1e6)).toBeUndefined();
  store('0101-0300-a/history.jsonl', 0, 'x'.repeat(3e6));
  expect(sizeOfRunsInWords()).toBeUndefined();
  expect(sizeOfRunsInWords(1e6)).toContain('take 3 MB');
});
