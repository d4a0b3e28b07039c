import { expect, it } from 'vitest';
import { joinedRecordings } from './recording.ts';
import type { RecordingFacts } from './stored/recording.ts';

const partWith = (...routes: string[]): RecordingFacts => ({
  requests: 9,
  writing: 3,
  routes,
  sticky: [],
  leftOut: [{ route: 'GET /events', why: 'a stream' }],
  pairs: { unrelated: 0, withoutData: 0, overLimit: 0, left: 1 },
});

it('adds up the pairs of two parts of --shard, but not their requests', () => {
  expect(joinedRecordings(partWith('pay'), partWith('pay'))).toMatchObject({
    ...partWith('pay'),
    pairs: { left: 2 },
  });
});

it('does not pass a route that one part has not seen', () => {
  const { leftOut } = joinedRecordings(partWith('pay'), partWith('pay', 'refund'));
  expect(leftOut.filter(({ isBroken }) => isBroken)).toMatchObject([{ route: 'refund' }]);
});
