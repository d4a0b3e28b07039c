import { expect, it } from 'vitest';
import { readPage, withResults } from '../harness/markdown.ts';
import { resultOf } from '../harness/results.fixture.ts';
import { resultsAmong, storedIn } from '../harness/results.ts';
import { counts, readBugs } from './bugs.ts';
import { outcomeOf } from './outcome.ts';
import { renderResults } from './tables.ts';

const CAUSE = 'release:foreign-delete';
const BUG: Parameters<typeof outcomeOf>[0] = {
  name: 'bug',
  causes: [CAUSE],
  buggy: '1',
  fixed: '2',
};

const buggy = resultOf('bug@1', [CAUSE]);

it.each([
  ['found', [buggy, resultOf('bug@2', ['residue:no-expiry'])]],
  ['missed', [buggy, resultOf('bug@1', ['grant:no-grant']), resultOf('bug@2', [])]],
  ['also in the fixed version', [buggy, resultOf('bug@2', [CAUSE])]],
  ['control not run', [buggy]],
  ['control not run', [buggy, resultOf('bug@2', [], { error: 'the program ended' })]],
  ['control not run', [buggy, resultOf('bug@2', [], { options: ['--for', '1s'] })]],
  ['error', [resultOf('bug@1', [], { error: 'the program ended' })]],
  ['not measured', []],
])('case %#: %s', (status, results) => {
  expect(outcomeOf(BUG, resultsAmong(results)).status).toBe(status);
});

it('takes a workaround as the control of a bug without a fix', () => {
  const bug = { ...BUG, fixed: undefined, controlVariants: ['short-wait'] };
  expect(outcomeOf(bug, resultsAmong([buggy])).status).toBe('control not run');
  expect(outcomeOf(bug, resultsAmong([buggy, resultOf('bug@1+short-wait', [])])).status).toBe(
    'found',
  );
});

it('states the median time of the first report, and counts open results apart', () => {
  const bugs = readBugs()
    .slice(0, 4)
    .map((bug, index) => ({ ...bug, ...BUG, name: `bug${index}` }));
  const timed = (subject: string, after: number) =>
    resultOf(subject, [], { finds: [{ cause: CAUSE, scenario: '', after }] });
  const results = [
    timed('bug0@1', 9000),
    resultOf('bug0@2', []),
    timed('bug1@1', 21_000),
    timed('bug2@1', 90_000),
    timed('bug2@2', 1000),
  ];
  const page = renderResults(bugs, resultsAmong(results));
  expect(page).toContain('**2 of 3 bugs**, after a median of 15 s. A control ran for 1 of them.');
});

it('shows the stored results: else `npm run bench:real-bugs -- --page-only`', () => {
  const page = readPage('real-bugs');
  expect(page).toBe(
    withResults(
      page,
      renderResults(readBugs(), resultsAmong(storedIn(`${import.meta.dirname}/results.jsonl`))),
    ),
  );
});

it('reads every bug, and does not count a missing precaution', () => {
  const uncounted = readBugs().filter((bug) => !counts(bug));
  expect(uncounted.map(({ name }) => name)).toEqual(['consul-silent-loss']);
});
