/** An event that was written in time counts, even if its writer has not reported it yet. */
import { expect, it } from 'vitest';
import { HistoryBuilder } from '../../history/history-builder.fixture.ts';
import { Watch } from '../../testbed/watch.ts';

it('reads the file once more before an event counts as missed', async () => {
  const written = new HistoryBuilder().acquireAndEnter('c1').events;
  let there = false;
  const watch = new Watch(() => (there ? written.splice(0) : []));
  const entered = watch.next(({ type }) => type === 'enter', 1, AbortSignal.timeout(10_000));
  there = true;
  await expect(entered).resolves.toMatchObject({ writer: 'c1' });
});
