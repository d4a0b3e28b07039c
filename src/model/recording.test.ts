import { expect, it } from 'vitest';
import { joinedRecordings, type RecordingFacts } from './recording.ts';

const partWith = (...routes: string[]): RecordingFacts => ({
  requests: 9,
  writing: 3,
  routes,
  sticky: [],
  leftOut: [{ route: 'GET /events', why: 'a stream' }],
  unrelatedPairs: 0,
  pairsWithoutData: 0,
  pairsOverLimit: 0,
});

it('joins equal parts of --shard without counting anything twice', () => {
  expect(joinedRecordings(partWith('pay'), partWith('pay'))).toEqual(partWith('pay'));
});

it('does not pass a route that one part has not seen', () => {
  const { leftOut } = joinedRecordings(partWith('pay'), partWith('pay', 'refund'));
  expect(leftOut.filter(({ isBroken }) => isBroken)).toMatchObject([{ route: 'refund' }]);
});
