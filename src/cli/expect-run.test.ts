import { expect, it } from 'vitest';
import { result } from '../report/result.fixture.ts';
import { expectRun, expectRuns, InconclusiveRun, WrongVerdict } from './expect-run.fixture.ts';

const inconclusive = result({ verdict: 'inconclusive', asExpected: false });
const violated = result({ verdict: 'violated', asExpected: false });
const HOLDS = { verdict: 'holds' } as const;

it('tells a wrong verdict from an inconclusive run', () => {
  expect(() => expectRun(violated, HOLDS)).toThrow(WrongVerdict);
  expect(() => expectRun(inconclusive, HOLDS)).toThrow(InconclusiveRun);
  expectRun(inconclusive, { verdict: 'inconclusive' });
});

it('does not excuse a run that broke down as inconclusive', () => {
  expect(() => expectRun({ ...inconclusive, failure: 'Redis died' }, HOLDS)).toThrow(
    expect.objectContaining({ name: 'AssertionError' }),
  );
});

it('reports a wrong verdict that follows an inconclusive run', () => {
  expect(() => expectRuns([inconclusive, violated], [HOLDS, HOLDS])).toThrow(WrongVerdict);
});
