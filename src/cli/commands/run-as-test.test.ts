import { expect, it } from 'vitest';
import type { RunFlags } from '../run-flags.ts';
import { becomesTest, runAsTest } from './run-as-test.ts';

const WORKER = { command: ['node', 'worker.js'], flags: {} };
const typed = (flags: Partial<RunFlags>) => ({
  flags: { scenario: ['failover'], ...flags },
  command: [],
});

it('runs the scenario for a worker, unless it gets an option of test', () => {
  expect(becomesTest(typed({}), WORKER, true)).toBe(false);
  expect(becomesTest(typed({ for: 60_000 }), WORKER, true)).toBe(true);
});

it.each([
  ['another scenario', typed({ scenario: ['latency'], for: 60_000 }), true],
  ['a replay', typed({ for: 60_000 }), false],
])('refuses an option of test in %s', (_, line, isNewRun) => {
  expect(() => becomesTest(line, WORKER, isNewRun)).toThrow('--for is an option of test');
});

it('refuses a group that is no failover', () => {
  expect(() => runAsTest(typed({ only: ['deploy'] }), WORKER, [])).toThrow(
    'tests only failover and recovery',
  );
});
