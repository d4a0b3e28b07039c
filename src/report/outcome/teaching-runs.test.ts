import { expect, it } from 'vitest';
import { result } from '../result.fixture.ts';
import { teachingRuns } from './teaching-runs.ts';

const RUNS = [
  result({ lock: 'always-granted' }),
  result({ lock: 'redlock', verdict: 'holds' }),
  result({ lock: 'sentinel' }),
];

it('prefers a correct lock that fails to one that holds, and that to a broken one', () => {
  expect([RUNS, RUNS.slice(0, 2)].flatMap(teachingRuns).map(({ lock }) => lock)).toEqual([
    'sentinel',
    'redlock',
  ]);
});

it('chooses none beside an unexpected result', () => {
  expect(teachingRuns([...RUNS, result({ asExpected: false, exitCode: 1 })])).toEqual([]);
});
