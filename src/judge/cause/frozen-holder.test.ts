import { expect, it } from 'vitest';
import { bytesOf, HistoryBuilder, HOLDS } from '../../history/history-builder.fixture.ts';
import { checkHistory } from '../check-history.ts';

const STOP = { fault: 'stop-contender', targets: ['c1'], nodes: [] };

/**
 * c1 works for `before`, is stopped for `length`, and c2 enters after its lease of 3 s. The
 * reference lock would have held.
 */
const mistakesAfterStop = async (before: number, length: number) => {
  const story = new HistoryBuilder({
    ttl: 3_000,
    allGaps: true,
    reference: { lock: 'single', expectation: HOLDS },
  });
  story
    .acquireAndEnter('c1')
    .wait(before)
    .fault('stop', 'inject', STOP)
    .wait(length)
    .acquireAndEnter('c2');
  story
    .fault('stop', 'healed', STOP)
    .exitAndRelease('c2')
    .acquireAndEnter('c3')
    .exitAndRelease('c1')
    .exitAndRelease('c3');
  return (await checkHistory(bytesOf(story.finish()))).mistakes;
};

it('takes the overlaps after a freeze that outlasts the lease for a limit', async () => {
  expect(await mistakesAfterStop(0, 3_100)).toEqual([]);
});

it('does not excuse long work by a short freeze at the end of its lease', async () => {
  expect(await mistakesAfterStop(2_900, 200)).toEqual(['mutual-exclusion:overrun']);
});
