/**
 * Fills in the tables of outcomes in the docs from `chaos/`. Such a table follows the line
 * `<!-- outcomes: npm run docs -->`. Its head names a lock in each column, and each row names a
 * scenario in its first cell. The other cells are generated.
 */

import { SCENARIOS } from '../../chaos/catalogue.ts';
import { LOCKS } from '../../src/locks/built-in/catalogue.ts';
import { UsageError } from '../../src/model/errors.ts';
import { findByName } from '../../src/run/planning/find-by-name.ts';
import type { RunPlan } from '../../src/run/planning/plan-run.ts';
import { planRun } from '../../src/workloads/plan-run.fixture.ts';

const TABLE = /(?<=^<!-- outcomes: npm run docs -->\n)(?:\|.*\n)+/gm;
const NOT_APPLICABLE = '–';

const outcomeOf = ({ expectation, story, workload: { lock } }: RunPlan): string => {
  if (expectation.kind !== 'violations') {
    return expectation.kind === 'any' ? 'varies' : 'unavailable';
  }
  const { required, allowed } = expectation;
  if (required.length === 0) return allowed.length === 0 ? 'safe' : 'mostly safe';
  const resourceRefusesLateWrites =
    (story.workload.fenced && lock?.fenced) || lock?.stores === 'commit';
  const onlyOverlaps = [...required, ...allowed].every(({ check }) => check === 'mutual-exclusion');
  return resourceRefusesLateWrites && onlyOverlaps ? 'data safe' : '**not safe**';
};

/**
 * The outcome that a scenario expects of a built-in lock.
 * @throws UsageError if either name is unknown
 */
export const expectedOutcome = (scenarioName: string, lockName: string): string => {
  const scenario = findByName('scenario', scenarioName, SCENARIOS);
  const lock = findByName('lock', lockName, LOCKS);
  try {
    return outcomeOf(planRun(scenario, lock, { lockOptions: {} }, '1'));
  } catch (error) {
    if (error instanceof UsageError) return NOT_APPLICABLE;
    throw error;
  }
};

const cellsOf = (row: string): string[] => row.split(/ *\| */).slice(1, -1);

/** The last name in backticks. */
const nameIn = (cell: string): string => /`([^`]+)`[^`]*$/.exec(cell)?.[1] ?? cell;

const filledIn = (table: string): string => {
  const [head = '', rule = '', ...rows] = table.trimEnd().split('\n');
  const locks = cellsOf(head).slice(1).map(nameIn);
  const filledRows = rows.map((row) => {
    const [label = ''] = cellsOf(row);
    return `| ${[label, ...locks.map((lock) => expectedOutcome(nameIn(label), lock))].join(' | ')} |`;
  });
  return `${[head, rule, ...filledRows].join('\n')}\n`;
};

export const withOutcomes = (page: string): string => page.replaceAll(TABLE, filledIn);

export const PAGES_WITH_OUTCOMES = ['docs/concepts/which-lock.md'] as const;
