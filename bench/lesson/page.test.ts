import { expect, it } from 'vitest';
import { readPage, withResults } from '../harness/markdown.ts';
import { resultOf } from '../harness/results.fixture.ts';
import type { Result } from '../harness/results.ts';
import { SITUATION_IDS } from './cells.ts';
import { renderResults, storedResults } from './page.ts';

const PASSES = Object.fromEntries(SITUATION_IDS.map((id) => [id, 'survives']));

const pageWith = (exitCode: number, changes: Result['answers']): string => {
  const answers = { ...PASSES, failover: 'not-tested', ...changes };
  return renderResults([
    resultOf('incr-fence.single', [], { exitCode, races: 'survives', answers }),
  ]);
};

it('shows no verdict without a result', () => {
  expect(renderResults([]).match(/not measured/g)).toHaveLength(7 * 5 + 5 * 2 + 5 * 2);
});

it('names the situations in which the data went wrong', () => {
  const page = pageWith(1, { 'server-restart': 'bug' });
  expect(page).toContain('(`incr-fence`) | **wrong**: restart | not measured |');
  expect(page).toContain('In 1 of 1 cells');
});

it('reports a cell that fails in another situation than it should', () => {
  expect(pageWith(1, { 'holder-paused': 'bug' })).toContain(
    '`incr-fence.single` differs (holder-paused: bug, expected survives; server-restart: survives, expected bug).',
  );
});

it('shows neither a gap nor an unfinished test as a full pass', () => {
  expect(pageWith(0, { 'server-restart': 'not-tested' })).toContain('no answer for: restart');
  expect(pageWith(3, {})).toContain('| no answer |');
});

it('shows the stored results: else `npm run docs`', () => {
  const page = readPage('lesson');
  expect(page).toBe(withResults(page, 'lesson', renderResults(storedResults())));
});
