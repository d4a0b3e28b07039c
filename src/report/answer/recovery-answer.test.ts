import { expect, it } from 'vitest';
import type { TestFacts } from '../../model/test-facts.ts';
import type { RunResult } from '../../model/verdict.ts';
import { runWith, testWith } from '../failover.fixture.ts';
import { scorecardOf } from './scorecard.ts';

const RUNS = {
  recovered: await runWith('new', 'OK'),
  unprepared: await runWith('old', 'READONLY'),
  stuck: await runWith('new', 'NOSCRIPT'),
  'cut short': await runWith('new', 'NOSCRIPT', true),
};

const answerTo = (run: RunResult, facts: Partial<TestFacts> = {}) =>
  scorecardOf(testWith([run], facts)).test;

const exitCodesOf = (run: RunResult, facts: Partial<TestFacts> = {}) =>
  [{}, { only: ['recovery'] }, { required: ['recovery'] }].map(
    (named) => answerTo(run, { ...facts, ...named })?.exitCode,
  );

it.each([
  ['recovered', [0, 0, 0]],
  ['unprepared', [0, 0, 2]],
  ['stuck', [2, 2, 2]],
  ['cut short', [0, 3, 3]],
] as const)('%s exits with %j: by default, with --only, and with --require', (name, codes) => {
  expect(exitCodesOf(RUNS[name])).toEqual(codes);
});

it('lets --ignore pass the bug, unless the recovery is required', () => {
  expect(exitCodesOf(RUNS.stuck, { ignored: ['liveness:hung-instance'] })).toEqual([0, 0, 2]);
});

it('lists each failover without a run, and gives no pass while a planned one is missing', () => {
  const untried = [{ failover: 'demoted', why: 'it cannot happen here' }] as const;
  const recovery = { planned: ['killed', 'frozen'], untried } as const;
  expect(exitCodesOf(RUNS.recovered, { recovery })).toEqual([0, 3, 3]);
  expect(answerTo(RUNS.recovered, { recovery })?.untested.slice(-2)).toEqual([
    'whether each instance works again if the primary freezes (the test ended early)',
    'whether each instance works again if the primary is demoted (it cannot happen here)',
  ]);
});

it.each([
  [{ folder: 'lap' }, true],
  [{}, false],
])(
  'names trouble that only a chain had in the last line, if it has evidence (%j)',
  (kept, isNamed) => {
    const troubleInChains = [{ failover: 'killed', text: 'the count was off', ...kept }] as const;
    const recovery = { planned: ['killed'], untried: [], troubleInChains } as const;
    const answer = answerTo(RUNS.recovered, { recovery, required: ['recovery'] });
    const headline = answer?.headline.parts.join(' ');
    expect(answer?.exitCode).toBe(0);
    expect(headline?.includes('A problem was seen once')).toBe(isNamed);
    expect(headline).not.toContain('invariant');
  },
);
