import { expect, it } from 'vitest';
import { readPage, withResults } from '../harness/markdown.ts';
import { resultOf } from '../harness/results.fixture.ts';
import { type Result, storedIn } from '../harness/results.ts';
import { readApplications } from './applications.ts';
import { renderResults } from './page.ts';

const bullmq = readApplications().filter(({ name }) => name === 'bullmq');
const pageWith = (...results: Result[]): string => renderResults(bullmq, results);

it('keeps a planted mistake apart from its application', () => {
  const page = pageWith(resultOf('bullmq', []), resultOf('bullmq+mistake', ['grant:no-grant']));
  expect(page).toContain('| none found |');
  expect(page.match(/BullMQ/g)).toHaveLength(1);
});

it('shows no failed command as a test without bugs', () => {
  expect(pageWith(resultOf('bullmq', [], { error: 'the program ended' }))).toContain(
    '| a queue | no answer |',
  );
});

it('shows the stored results: else `npm run bench:applications -- --page-only`', () => {
  const page = readPage('applications');
  const results = renderResults(
    readApplications(),
    storedIn(`${import.meta.dirname}/results.jsonl`),
  );
  expect(results).toContain('| BullMQ');
  expect(page).toBe(withResults(page, 'applications', results));
});
