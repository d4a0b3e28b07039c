import { expect, it } from 'vitest';
import { type DataFacts, type DataFaultFacts, sumOfTrials } from '../../model/test-facts.ts';
import { lacksWork, type QuestionAnswer } from './answer.ts';
import { withForgottenWrites } from './failover-answer.ts';

const PASSED = {
  id: 'failover',
  outcome: 'survives',
  effect: 'checked',
  parts: [],
} as unknown as QuestionAnswer;
const ONE: DataFaultFacts = { trials: 1, held: 1 };

const rowOf = (first: Partial<DataFaultFacts>, second: Partial<DataFaultFacts> = {}) => {
  const trials = sumOfTrials({ ...ONE, ...first }, { ...ONE, ...second });
  const data = { faults: { 'lost-write': trials } } as unknown as DataFacts;
  return withForgottenWrites(PASSED, { data, isIncomplete: false });
};

it('never calls work lost that may still be done, and lets it fail --require', () => {
  const row = rowOf({ late: { trials: 1, after: 65_000 } });
  expect(row.effect).toBe(
    'confirmed work is not done after 65 s in 1 of 2 trials with a lagging replica',
  );
  expect([row.outcome, row.losesWork, lacksWork(row)]).toEqual(['limit', undefined, true]);
});

it('names both if one request loses its work, and that of another is late', () => {
  const { effect } = rowOf({ lost: 1 }, { late: { trials: 1, after: 3_000 } });
  expect(effect).toMatch(/is lost in 1 and not done after 3(\.0)? s in 1 of 2 trials/);
});

it('names the forgotten keys of a pass, and offers an invariant for a counter', () => {
  const row = rowOf(
    { forgottenKeys: { families: ['session:*'], counters: [] } },
    { forgottenKeys: { families: ['session:*', 'stock'], counters: ['stock'] } },
  );
  expect(row.outcome).toBe('survives');
  expect(row.effect).toContain('to stock and session:* (if the number in stock must be exact');
});
