import { expect, it } from 'vitest';
import { bytesOf, HistoryBuilder } from '../../../history/history-builder.fixture.ts';
import { nearestCallIn } from './nearest-call.ts';

const nodes = ['redis-1', 'redis-2', 'redis-3'];
const holding = () => new HistoryBuilder({ nodes }).acquireAndEnter('c1');
const nearest = (history: HistoryBuilder) => nearestCallIn(bytesOf(history.finish()));

it('an orderly handover is no near miss, however quick', async () => {
  expect(await nearest(holding().exitAndRelease('c1').turn('c2'))).toEqual({});
});

it('a holder that left just before its lease ended is one', async () => {
  expect(await nearest(holding().wait(995).exit('c1').wait(4).turn('c2'))).toEqual({ apart: 7 });
});

it("counts the servers with a holder's key, while its lease runs", async () => {
  const history = holding()
    .observed({ 'redis-1': 'c1', 'redis-2': 'c1', 'redis-3': { error: 'down' } })
    .wait(1_000)
    .observed({ 'redis-1': 'c1', 'redis-2': null, 'redis-3': null });
  expect(await nearest(history.exitAndRelease('c1'))).toEqual({ servers: 2 });
});
