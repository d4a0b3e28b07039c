import { expect, it } from 'vitest';
import { readPage, withResults } from '../harness/markdown.ts';
import { storedIn } from '../harness/results.ts';
import { readApplications } from './applications.ts';
import { renderResults } from './page.ts';

it('shows the stored results: else `npm run bench:applications -- --page-only`', () => {
  const page = readPage('applications');
  const results = renderResults(
    readApplications(),
    storedIn(`${import.meta.dirname}/results.jsonl`),
  );
  expect(results).toContain('| BullMQ');
  expect(page).toBe(withResults(page, results));
});
