import { expect, it } from 'vitest';
import { readPage, withResults } from '../harness/markdown.ts';
import { resultOf } from '../harness/results.fixture.ts';
import { type Result, resultsAmong, storedIn } from '../harness/results.ts';
import { counts, readBugs } from './bugs.ts';
import { outcomeOf } from './outcome.ts';
import { PAGE_ROWS, renderPage, renderResults } from './page.ts';

const CAUSE = 'release:foreign-delete';
const BUG: Parameters<typeof outcomeOf>[0] = {
  name: 'bug',
  causes: [CAUSE],
  buggy: '1',
  fixed: '2',
};

const FAILED = { error: 'the program ended' };

const buggy = resultOf('bug@1', [CAUSE]);

it.each([
  ['found', [buggy, resultOf('bug@2', ['residue:no-expiry'])]],
  ['missed', [buggy, resultOf('bug@1', ['grant:no-grant']), resultOf('bug@2', [])]],
  ['also in the control', [buggy, resultOf('bug@2', [CAUSE])]],
  ['no answer', [buggy, resultOf('bug@2', [], FAILED)]],
  ['no answer', [resultOf('bug@1', [], FAILED), resultOf('bug@2', [])]],
  [undefined, [buggy]],
  [undefined, []],
])('case %#: %s', (status, results) => {
  expect(outcomeOf(BUG, resultsAmong(results))?.status).toBe(status);
});

it('takes a workaround as the control of a bug without a fix', () => {
  const bug = { ...BUG, fixed: undefined, controlVariants: ['short-wait'] };
  const control = resultOf('bug@1+short-wait', []);
  expect(outcomeOf(bug, resultsAmong([buggy]))).toBeUndefined();
  expect(outcomeOf(bug, resultsAmong([buggy, control]))?.status).toBe('found');
});

it('counts a bug only if its control is free of it, or if it has no fix', () => {
  const bugs = readBugs()
    .slice(0, 4)
    .map((bug, index) => ({ ...bug, ...BUG, name: `bug${index}` }))
    .map((bug) => (bug.name === 'bug1' ? { ...bug, fixed: undefined } : bug));
  const timed = (subject: string, after: number) =>
    resultOf(subject, [], { finds: [{ cause: CAUSE, scenario: '', after }] });
  const results = [
    timed('bug0@1', 9000),
    resultOf('bug0@2', []),
    timed('bug1@1', 21_000),
    timed('bug2@1', 90_000),
    timed('bug2@2', 1000),
    timed('bug3@1', 90_000),
    resultOf('bug3@2', [], FAILED),
  ];
  const page = renderResults(bugs, resultsAmong(results));
  expect(page).toContain('**2 of 4 bugs**, after a median of 15 s.');
  expect([...page.matchAll(/ s \| (.+) \|$/gm)].map(([, control]) => control)).toEqual([
    '2: not this finding',
    'no fix exists',
    '2: **the same finding**',
    '2: no answer',
  ]);
});

it('shows the stored results: else `npm run bench:real-bugs -- --page-only`', () => {
  const page = readPage('real-bugs');
  const results = storedIn<Result>(`${import.meta.dirname}/results.jsonl`);
  expect(page).toBe(withResults(page, 'real-bugs', renderPage(readBugs(), results)));
  for (const name of PAGE_ROWS) expect(page).toContain(`| \`${name}\` |`);
});

it('reads every bug, and does not count a missing precaution', () => {
  const uncounted = readBugs().filter((bug) => !counts(bug));
  expect(uncounted.map(({ name }) => name)).toEqual(['consul-silent-loss']);
});
