import { expect, it } from 'vitest';
import { readPage, withResults } from '../harness/markdown.ts';
import { resultOf } from '../harness/results.fixture.ts';
import { renderResults, storedResults } from './page.ts';

it('names a cell whose result is not its true answer', () => {
  const answers = { failover: 'survives' };
  const page = renderResults([resultOf('key.none.managed', [], { exitCode: 0, answers })]);
  expect(page).toContain('| an idempotency key | none | survives | not measured |');
  expect(page).toContain('These differ: `key.none.managed`.');
});

it('shows the stored results: else `npm run docs`', () => {
  const page = readPage('lost-writes');
  expect(page).toBe(withResults(page, 'lost-writes', renderResults(storedResults())));
});
