/** If a test here fails after a change to a program, measure that program's rows again. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { remedyFor } from '../../src/model/clients/remedy.ts';
import { ROOT } from '../harness/product.ts';
import { storedIn } from '../harness/results.ts';
import type { Result } from './measure.ts';
import { renderTables, withTables } from './page.ts';
import { measuredOf, renderMeasured } from './remedies.ts';
import { readPairs } from './rows.ts';

const pairs = readPairs();
const results = storedIn<Result>(join(import.meta.dirname, 'results.jsonl'));
const read = (path: string): string => readFileSync(join(ROOT, path), 'utf8');

it("the product's remedies follow from the programs and the stored results", () => {
  expect(read('src/model/clients/measured.json')).toBe(renderMeasured(pairs, results));
});

it("the guide's tables follow from the programs and the stored results", () => {
  const guide = read('docs/guide-failover.md');
  expect(guide).toBe(withTables(guide, renderTables(pairs, results)));
});

it('results of other code give no remedy', () => {
  const outdated = results.map((result) => ({ ...result, digest: 'other' }));
  expect(pairs.flatMap((pair) => Object.keys(measuredOf(pair, outdated).failovers))).toEqual([]);
});

it('each line of the settings fits a report of 80 columns', () => {
  const lines = pairs.flatMap(({ settings }) => settings.lines);
  expect(lines.filter((line) => line.length > 68)).toEqual([]);
});

it('a remedy has the lines of its setup, and only for a failover that needs them', () => {
  expect(remedyFor('ioredis', 'cluster', 'frozen')).toMatchObject({
    kind: 'settings',
    lines: expect.arrayContaining([expect.stringContaining('new Cluster')]),
  });
  expect(remedyFor('ioredis', 'cluster', 'killed')).toEqual({
    kind: 'defaults-recover',
    version: expect.any(String),
  });
  expect(remedyFor('ioredis', 'cluster', 'demoted')).toEqual({ kind: 'unmeasured' });
  expect(remedyFor('celery', 'cluster', 'killed')).toEqual({ kind: 'unmeasured' });
});
