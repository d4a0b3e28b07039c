import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { readApplications } from './applications.ts';
import { answerInWords, renderPage } from './page.ts';
import { answersIn, type Result, readResults } from './results.ts';

const resultWith = (outcome?: string) =>
  ({ answers: answersIn(outcome ? JSON.stringify({ questions: [{ id: 'failover', outcome }] }) : '') }) as Result;

it('hides no scorecard that disagrees with the others, or is missing', () => {
  expect(answerInWords(['limit', 'limit'].map(resultWith), 'failover')).toBe('limit');
  expect(answerInWords(['limit', 'not-tested', 'limit', undefined].map(resultWith), 'failover')).toBe(
    'limit (2), not tested (1), no scorecard (1)',
  );
});

it('shows the stored results', () => {
  const page = renderPage(readApplications(), readResults(`${import.meta.dirname}/results.jsonl`));
  expect(readFileSync(new URL('../../docs/applications.md', import.meta.url), 'utf8')).toBe(page);
});
