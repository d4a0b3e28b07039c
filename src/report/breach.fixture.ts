/**
 * Test data for reports: a breach, and runs that show it. In the example, c1 releases its lock too
 * late and deletes the key of the next holder, c2.
 */
import type { Breach } from '../model/stored/breach.ts';
import type { RunResult } from '../model/verdict.ts';
import { check, result } from './result.fixture.ts';

export const FOREIGN_DELETE: Breach = {
  name: 'release:foreign-delete',
  advice: 'Compare and delete in one request: a script, or DELEX … IFEQ.',
  zero: 1e9,
  proof: [
    {
      at: 1.41e9,
      line: 7,
      actor: 'c1',
      node: 'redis-1',
      text: 'GET orders',
      outcome: '"c1-7f3a", held back by the test for 3.1 s',
    },
    { at: 4e9, line: 9, actor: 'redis-1', text: 'orders expires' },
    {
      at: 4.05e9,
      line: 12,
      actor: 'c2',
      node: 'redis-1',
      text: 'SET orders c2-91be NX PX 3000',
      outcome: 'OK',
    },
    {
      at: 4.51e9,
      line: 17,
      actor: 'c1',
      node: 'redis-1',
      text: 'DEL orders',
      outcome: "1, and the key was c2's",
    },
  ],
};

/** A failed run of a custom lock on one Redis. */
export const failedRun = (overrides: Partial<RunResult>): RunResult =>
  result({
    lock: 'python worker.py',
    topology: 'single',
    expected: 'holds',
    asExpected: false,
    exitCode: 1,
    ...overrides,
  });

export const breachedRun = (scenario: string, ...breaches: readonly Breach[]): RunResult => {
  const text = "c1 deleted c2's key.";
  const findings = breaches.map(
    (breach) =>
      ({ check: 'release', text, contenders: ['c1'], lines: [17], counts: true, breach }) as const,
  );
  const checks = [check('release', 'fail', 'keys of others', '1', findings)];
  return failedRun({
    scenario,
    checks,
    outcome: [text],
    mistakes: breaches.map(({ name }) => name),
  });
};

/** A race that the serial check has found: an order is both paid and cancelled. */
export const CANCEL_RACE = {
  name: 'data:race',
  title: 'POST /cancel races with POST /pay',
  advice: 'Lock the row when you read it.',
  difference: {
    rows: [
      { what: 'replies', inTurn: '200, 409', atOnce: '200, 200' },
      { what: 'orders.state', inTurn: 'paid', atOnce: 'cancelled' },
      { what: 'payments', inTurn: '1 new row', atOnce: '1 new row' },
    ],
    order: ['POST /pay', 'POST /cancel'],
    ignorable: ['column:orders.state', 'column:payments.sum'],
  },
  proof: [
    { at: 1e9, line: 7, actor: 'c1', node: 'data', text: 'SELECT orders', outcome: '1 row' },
    { at: 2e9, line: 9, actor: 'c2', node: 'data', text: 'UPDATE orders', outcome: '1 row' },
  ],
} satisfies Breach;

/** A run of the data's test that shows this race. */
export const racedRun = (breach: Breach): RunResult => {
  const text = 'Two requests at once ended as no order of them does.';
  const finding = {
    check: 'data',
    text,
    contenders: ['c1', 'c2'],
    lines: [9],
    counts: true,
    breach,
  } as const;
  return failedRun({
    scenario: 'data/race',
    checks: [check('data', 'fail', 'races', '1', [finding])],
    outcome: [text],
    mistakes: [breach.name],
  });
};
