import { expect, it } from 'vitest';
import { BUG, testOf } from '../custom-lock.fixture.ts';
import { answerOf } from './answer.ts';

const WITHOUT_RUNS = testOf([], { only: ['server-restart'] });

it('does not pass a test for whose chosen situation no scenario has run', () => {
  expect(answerOf(WITHOUT_RUNS).problems).toMatchObject([
    { exitCode: 3, title: 'server-restart was not tested' },
  ]);
});

it('leaves that situation to the other parts of --shard', () => {
  const shard = { index: 1, total: 2, options: {}, runs: [] };
  expect(answerOf({ ...WITHOUT_RUNS, shard }).problems).toEqual([]);
});

it('says what an early end has left unfinished', () => {
  const answer = answerOf(testOf([BUG], { endedBy: 'baseline', unfinished: ['latency'] }));
  expect(answer.exitCode).toBe(1);
  expect(answer.problems[1]).toMatchObject({
    title: 'The test ended early',
    effects: ['Your lock fails even without a fault. Fix that first.', 'Not finished: 1 scenario.'],
  });
});
