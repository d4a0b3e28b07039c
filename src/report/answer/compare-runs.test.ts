import { expect, it } from 'vitest';
import type { RunResult } from '../../model/verdict.ts';
import { runWith } from '../failover.fixture.ts';
import { check, result } from '../result.fixture.ts';
import { compareRuns } from './compare-runs.ts';

const GOOD: Partial<RunResult> = { verdict: 'holds', expected: 'holds', checks: [] };
const BAD: Partial<RunResult> = { asExpected: false, exitCode: 1 };
const STILL: Partial<RunResult> = { verdict: 'unavailable', asExpected: false, exitCode: 2 };
const OPEN: Partial<RunResult> = { verdict: 'inconclusive', asExpected: false, exitCode: 3 };

const runs = (all: Readonly<Record<string, Partial<RunResult>>>) => ({
  runs: Object.entries(all).map(([scenario, more]) => result({ scenario, ...more })),
});
const lines = (before: Parameters<typeof runs>[0], after: Parameters<typeof runs>[0]): string[] =>
  compareRuns(runs(before), runs(after)).map(
    ({ kind, scenario, counts }) => `${kind} ${scenario}${counts ? ' !' : ''}`,
  );

it('tells the worst first, and nothing of what is as it was', () => {
  const before = { a: GOOD, b: GOOD, c: BAD, d: GOOD, e: BAD, f: GOOD, g: OPEN };
  const after = { a: GOOD, b: STILL, c: GOOD, d: BAD, e: BAD, g: STILL, h: GOOD, i: OPEN };
  expect(lines(before, after)).toEqual([
    'worse d !',
    'new i !',
    'worse b !',
    'new h',
    'gone f',
    'better g',
    'better c',
  ]);
});

it('a violation of another kind is worse, and one less is better', () => {
  const two = { ...BAD, checks: [...result().checks, check('release', 'fail', '', '')] };
  expect(lines({ a: BAD }, { a: two })).toEqual(['worse a !']);
  expect(lines({ a: two }, { a: BAD })).toEqual(['better a']);
});

it('what is only accepted now is no better', () => {
  expect(lines({ a: BAD }, { a: {} })).toEqual([]);
  expect(lines({ a: {} }, { a: BAD })).toEqual(['worse a !']);
});

it('sees lost work, although every check of its run holds', async () => {
  const good = await runWith('new', 'OK');
  const work = {
    kind: 'counted',
    sent: 9,
    confirmed: 9,
    measures: [{ name: 'orders', stored: 7 }],
  };
  const lossy = { ...good, recovery: { ...good.recovery, work } } as RunResult;
  expect(compareRuns({ runs: [good] }, { runs: [lossy] })).toMatchObject([
    { kind: 'worse', counts: true, after: expect.stringContaining('missing-work') },
  ]);
});

it('takes trials together, and says how often', () => {
  const trials = (...each: Partial<RunResult>[]) => ({
    runs: each.map((more, at) => result({ trial: at + 1, ...more })),
  });
  expect(compareRuns(trials(GOOD, GOOD), trials(GOOD, BAD))).toMatchObject([
    {
      kind: 'worse',
      before: 'SAFE, as expected',
      after: 'violated:mutual-exclusion:split-brain and violated:ledger in 1 of 2',
    },
  ]);
});
