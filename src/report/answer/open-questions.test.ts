import { describe, expect, it } from 'vitest';
import { FIXED_CLOCK } from '../../model/fixed-clock.ts';
import type { TestFacts } from '../../model/stored/test-facts.ts';
import type { RunResult } from '../../model/verdict.ts';
import { BUG, LOCK, passed, testOf } from '../custom-lock.fixture.ts';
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
    effects: [
      'Your lock fails even without a fault. Fix that first.',
      'Not finished: 1 scenario (slow-request).',
    ],
  });
});

describe('a clock that the test cannot move', () => {
  const asked = { question: 'clock-jump' } as const;
  const skipped = [{ scenario: 'clock-jump', lock: LOCK, reason: FIXED_CLOCK, asked }];
  const answerWith = (runs: RunResult[], facts: Partial<TestFacts>) =>
    answerOf({ ...testOf(runs, facts), skipped });

  it.each([
    ['No bugs found', [passed('clock-skew')], 'clock-jump'],
    ['Nothing was tested', [], 'clock-jump/clock-jump'],
  ])('is listed with its reason under "%s"', (headline, runs, name) => {
    const answer = answerWith(runs, { only: [name] });
    expect(answer).toMatchObject({ exitCode: 0, headline });
    expect(answer.gaps[0]?.text).toBe(`what happens if a clock jumps (${FIXED_CLOCK})`);
  });

  it('does not meet --require', () => {
    expect(answerWith([passed('clock-skew')], { required: ['clock-jump'] }).exitCode).toBe(3);
  });
});

describe('one scenario of a situation that has passed', () => {
  const only = ['clock-jump/clock-jump'];

  it('is not listed as untested', () => {
    const { gaps } = answerOf(testOf([passed('clock-jump')], { only }));
    expect(gaps.filter(({ text }) => text.includes('clock'))).toEqual([]);
  });

  it('does not meet --require for the whole situation', () => {
    const results = testOf([passed('clock-jump')], { only, required: ['clock-jump'] });
    expect(answerOf(results).exitCode).toBe(3);
  });
});
