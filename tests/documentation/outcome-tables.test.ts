import { expect, it } from 'vitest';
import { expectedOutcome, PAGES_WITH_OUTCOMES, withOutcomes } from './outcome-tables.ts';
import { PAGES, textOf } from './pages.fixture.ts';

const MARK = '<!-- outcomes: npm run docs -->\n';

it.each(PAGES_WITH_OUTCOMES)('the outcomes in %s are current: else `npm run docs`', (path) => {
  expect(textOf(path)).toBe(withOutcomes(textOf(path)));
});

it('`npm run docs` knows every page with a table of outcomes', () => {
  expect(PAGES.filter(({ text }) => text.includes(MARK)).map(({ path }) => path)).toEqual(
    PAGES_WITH_OUTCOMES,
  );
});

it('replaces the cells of a marked table, and of no other', () => {
  const head = '| fault | `sentinel` | Redlock (`redlock`) | `single` |\n|---|---|---|---|\n';
  const stale = `${head}| \`kill\` of a server (\`failover\`) | safe |\n`;
  const current = `${head}| \`kill\` of a server (\`failover\`) | **not safe** | safe | – |\n`;
  expect(withOutcomes(`${MARK}${stale}\n${stale}`)).toBe(`${MARK}${current}\n${stale}`);
});

it.each([
  ['fenced-holder', 'etcd', 'data safe'],
  ['pause-holder', 'etcd', '**not safe**'],
  ['lost-connection', 'postgres-row', 'data safe'],
  ['split-brain', 'postgres-row', '**not safe**'],
  ['planned-failover', 'sentinel', 'mostly safe'],
  ['node-crash-majority', 'redlock', 'unavailable'],
])('%s on %s is %s', (scenario, lock, outcome) => {
  expect(expectedOutcome(scenario, lock)).toBe(outcome);
});

it('refuses a misspelt name, which would look like a pair that does not apply', () => {
  expect(() => expectedOutcome('failover', 'redlok')).toThrow('redlok');
});
