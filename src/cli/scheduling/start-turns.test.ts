import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { type Purpose, type StartCost, StartTurns } from './start-turns.ts';

const sleep = (time: number) => new Promise((resolve) => setTimeout(resolve, time));

beforeEach(() => vi.useFakeTimers());
afterEach(() => vi.useRealTimers());

const COSTLY = { time: 8_000, processorTime: 12_000 };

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
  ['are cheap', { time: 5_000, processorTime: 500 }, 2, 4],
  ['need both processors', COSTLY, 2, 1],
  ['need one processor', COSTLY, 1, 2],
  ['are slow, but only sleep', { time: 20_000, processorTime: 500 }, 0, 4],
])('runs as many starts at once as fit if they %s', async (_, cost, processors, count) => {
  expect((await start(Array(4).fill('trial'), cost, processors)).mostAtOnce).toBe(count);
});

it('begins with the runs that will wait longest, whichever has asked first', async () => {
  const { order } = await start(
    ['rest', 'races', 'risky-failover', 'long-outage', 'trial'],
    COSTLY,
  );
  expect(order).toEqual(['trial', 'long-outage', 'risky-failover', 'races', 'rest']);
});

it('goes by the first start, since later ones share the machine', () => {
  const turns = new StartTurns(new AbortController().signal);
  turns.measured({ time: 1_000, processorTime: 500 });
  turns.measured(COSTLY);
  expect(turns.areCostly).toBe(false);
});

it('lets nobody wait once the test has ended', async () => {
  const turns = new StartTurns(AbortSignal.abort());
  turns.measured(COSTLY);
  expect(await Promise.all([turns.take('trial'), turns.take('trial')])).toHaveLength(2);
});
