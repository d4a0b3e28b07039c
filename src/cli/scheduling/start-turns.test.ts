import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { type Purpose, type StartCost, StartTurns } from './start-turns.ts';

const sleep = (time: number) => new Promise((resolve) => setTimeout(resolve, time));

beforeEach(() => vi.useFakeTimers());
afterEach(() => vi.useRealTimers());

const COSTLY = { time: 8_000, busyTime: 12_000 };

/** Each start takes ten seconds, and keeps this many of two processors busy. */
const start = async (purposes: readonly Purpose[], cost: StartCost, processors = 2) => {
  const order: Purpose[] = [];
  let underWay = 0;
  let mostAtOnce = 0;
  const turns = new StartTurns(new AbortController().signal, (time) =>
    sleep(time).then(() => 2 - processors * underWay),
  );
  turns.measured(cost);
  const starts = purposes.map(async (purpose) => {
    using _ = await turns.take(purpose);
    order.push(purpose);
    underWay += 1;
    mostAtOnce = Math.max(mostAtOnce, underWay);
    await sleep(10_000);
    underWay -= 1;
  });
  await Promise.all([...starts, vi.runAllTimersAsync()]);
  return { order, mostAtOnce };
};

it.each([
  ['are cheap', { time: 5_000, busyTime: 500 }, 2, 4],
  ['need both processors', COSTLY, 2, 1],
  ['need one processor', COSTLY, 1, 2],
  ['are slow, but only sleep', { time: 20_000, busyTime: 500 }, 0, 4],
])('runs as many starts at once as fit if they %s', async (_, cost, processors, count) => {
  expect((await start(Array(4).fill('rest'), cost, processors)).mostAtOnce).toBe(count);
});

it('begins with the runs that tell most, whichever has asked first', async () => {
  const { order } = await start(['rest', 'long-wait', 'telling'], COSTLY);
  expect(order).toEqual(['telling', 'long-wait', 'rest']);
});

it.each([
  ['soon if a processor is idle', 1, 2_100],
  ['after the time of a start on a busy machine', 0, 8_100],
])('begins a start that the test can do without %s', async (_, idle, time) => {
  const turns = new StartTurns(new AbortController().signal, (look) =>
    sleep(look).then(() => idle),
  );
  turns.measured(COSTLY);
  const began = Date.now();
  const turn = turns.take('rest', () => true).then(() => Date.now() - began);
  await vi.runAllTimersAsync();
  expect(await turn).toBe(time);
});

it('goes by the first start, since later ones share the machine', () => {
  const turns = new StartTurns(new AbortController().signal);
  turns.measured({ time: 1_000, busyTime: 500 });
  turns.measured(COSTLY);
  expect(turns.areCostly).toBe(false);
});

it('lets nobody wait once the test has ended', async () => {
  const turns = new StartTurns(AbortSignal.abort());
  turns.measured(COSTLY);
  expect(await Promise.all([turns.take('rest'), turns.take('rest')])).toHaveLength(2);
});
