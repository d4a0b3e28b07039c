import { expect, it } from 'vitest';
import { readPage, withResults } from '../harness/markdown.ts';
import { storedIn } from '../harness/results.ts';
import { RESULTS, renderResults } from './page.ts';
import { SUBJECTS } from './subjects.ts';

it('shows the stored results: else `npm run bench:performance -- --page-only`', () => {
  const page = readPage('performance');
  const results = renderResults(SUBJECTS, storedIn(RESULTS));
  expect(results).toContain(' rounds');
  expect(page).toBe(withResults(page, 'performance', results));
});
