import { expect, it } from 'vitest';
import { readPage, withResults } from '../../harness/markdown.ts';
import { storedIn } from '../../harness/results.ts';
import { RESULTS, type ReportResult, renderList, renderSections } from './page.ts';
import { readReports, type Side } from './reports.ts';

const reports = readReports();

const result = (side: Side, hasSymptom: boolean, more = {}): ReportResult => ({
  subject: `bullmq-stops.${side}`,
  exitCode: hasSymptom ? 2 : 0,
  build: 'abc',
  date: '2026-12-31',
  cores: 2,
  took: 1_000,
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
  ['does not count a bug without its control', [result('buggy', true)], 0],
  [
    'does not count a bug whose control gave no full answer',
    [result('buggy', true), result('control', false, { exitCode: 3 })],
    0,
  ],
  [
    'does not count another failure of the same name',
    [
      result('buggy', true, { subject: 'ioredis-silent-primary.buggy', build: 'f92f4bfa' }),
      result('control', false, { subject: 'ioredis-silent-primary.control' }),
    ],
    0,
  ],
  [
    'keeps a first miss',
    [result('buggy', false), result('control', false), result('buggy', true)],
    0,
  ],
])('%s', (_, results, found) => {
  expect(renderList(reports, results)).toContain(`first test, **${found} of 1**`);
});

it.each([
  ['recovered', 1, 'works again'],
  ['open', 0, 'no answer'],
])('counts a failover only if the control has recovered from it: %s', (outcome, found, answer) => {
  const page = renderList(reports, [
    result('buggy', true, { recovery: { failover: 'killed', outcome: 'stuck' } }),
    result('control', false, { exitCode: 2, recovery: { failover: 'killed', outcome } }),
  ]);
  expect(page).toContain(`first test, **${found} of 1**`);
  expect(page).toContain(`| 5.7.14: ${answer} in \`recovery/killed\` |`);
});

it('gives no score to a list without results', () => {
  expect(renderList(reports, [])).toBe('These reports have not been tested yet.');
});

it('says that a bug is no longer unseen when a later test finds it', () => {
  const results = [result('buggy', false), result('control', false), result('buggy', true)];
  expect(renderList(reports, results)).toMatch(
    /\| no \|.*no longer unseen.* repeated 1 of the 2 tests.* \*\*1 of 1\*\*.*\*\*yes\*\*/s,
  );
});

it('does not show a test without a full answer as a pass', () => {
  const results = [result('buggy', true), result('control', false, { exitCode: 3 })];
  expect(renderList(reports, results)).toContain('| 5.7.14: no full answer |');
});

it('states the load, since it does not know how many tests ran at once', () => {
  const results = [result('buggy', true, { load: 4.4 }), result('control', false, { load: 23 })];
  expect(renderList(reports, results)).toMatch(/2 cores, and a load average of 4 to 23\.$/);
});

it('shows the stored results: else `npm run bench:production -- --page-only`', () => {
  for (const { section, text } of renderSections(reports, storedIn(RESULTS))) {
    const page = readPage(section);
    expect(page).toBe(withResults(page, section, text));
  }
});
