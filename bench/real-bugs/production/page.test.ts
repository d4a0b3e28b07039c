import { expect, it } from 'vitest';
import { readPage, withResults } from '../../harness/markdown.ts';
import { resultOf } from '../../harness/results.fixture.ts';
import { storedIn } from '../../harness/results.ts';
import { PAGE, RESULTS, type ReportResult, renderResults } from './page.ts';
import { readReports, type Side } from './reports.ts';

const reports = readReports();

const result = (side: Side, hasSymptom: boolean, more = {}): ReportResult => ({
  ...resultOf(`bullmq-stops.${side}`, []),
  hasSymptom,
  bugs: hasSymptom ? [{ name: 'liveness', scenarios: [] }] : [],
  precautions: [],
  for: '4m',
  load: 0,
  ...more,
});

it.each([
  ['counts a bug whose control lacks it', [result('buggy', true), result('control', false)], 1],
  ['does not count a symptom of both', [result('buggy', true), result('control', true)], 0],
  [
    'keeps a first miss',
    [result('buggy', false), result('control', false), result('buggy', true)],
    0,
  ],
])('%s', (_, results, found) => {
  expect(renderResults(reports, results)).toContain(`first test, **${found} of 1**`);
});

it('says that a bug is no longer unseen when a later test finds it', () => {
  const results = [result('buggy', false), result('control', false), result('buggy', true)];
  expect(renderResults(reports, results)).toMatch(
    /no longer unseen.* repeated 1 of the 2 tests.* \*\*1 of 1\*\*.*yes, but not at first/s,
  );
});

it('does not show a test without a full answer as a pass', () => {
  const results = [result('buggy', true), result('control', false, { exitCode: 3 })];
  expect(renderResults(reports, results)).toContain('| 5.7.14: no full answer |');
});

it('shows the stored results: else `npm run bench:production -- --page-only`', () => {
  const page = readPage(PAGE);
  expect(page).toBe(withResults(page, renderResults(reports, storedIn(RESULTS))));
});
