/** The docs list what the product has, and quote what it says. */
import { expect, it } from 'vitest';
import { parse } from 'yaml';
import { FAULTS } from '../../src/faults/catalogue.ts';
import { CHECK_NAMES } from '../../src/model/failures.ts';
import { REPORTS } from '../../src/report/catalogue.ts';
import { mistakesIn } from '../../src/run/planning/scenario-file/check-scenario.ts';
import { examplesIn, PAGES } from './pages.fixture.ts';
import { stepsOf, WALKTHROUGHS } from './walkthrough.fixture.ts';

it.each([
  ['docs/reference/scenario-file.md', FAULTS.map(({ kind }) => kind)],
  ['docs/concepts/verdicts.md', CHECK_NAMES],
  ['docs/reference/reports.md', Object.keys(REPORTS)],
])('%s has a line for each', (path, names) => {
  const rows =
    PAGES.find((page) => page.path === path)
      ?.text.match(/^\|.*/gm)
      ?.map((row) => row.split('|')[1]) ?? [];
  expect(names.filter((name) => !rows.some((first) => first?.includes(`\`${name}\``)))).toEqual([]);
});

it('every table has a row', () => {
  const withEmptyTable = PAGES.filter(({ text }) => /^\|[-| :]+\|\n(?!\|)/m.test(text));
  expect(withEmptyTable.map(({ path }) => path)).toEqual([]);
});

it('scenarios in docs/reference/scenario-file.md can be run, and the first has ten lines at most', () => {
  const [first = '', ...others] = examplesIn('docs/reference/scenario-file.md', 'yaml').filter(
    (example) => example.includes('stories:'),
  );
  for (const example of [first, ...others]) expect(mistakesIn(parse(example))).toEqual([]);
  expect(others).toHaveLength(1);
  expect(first.trimEnd().split('\n').length).toBeLessThanOrEqual(10);
});

// Reading the steps also checks that each change and each excerpt fits its file.
it.each(Object.values(WALKTHROUGHS))('%s shows a failing test, and then a passing one', (path) => {
  const tests = stepsOf(path).filter(({ command }) =>
    /^npx redlock-chaos (test(?! --recheck)|run )/.test(command),
  );
  expect(tests[0]?.exitCode).toBeOneOf([1, 2]);
  expect(tests.at(-1)?.exitCode).toBe(0);
  expect(tests.filter(({ quotes }) => quotes.length === 0)).toEqual([]);
});
