import { expect, it, onTestFinished, vi } from 'vitest';
import { clockFrom, millisToNanos, newOrigin } from '../../model/time.ts';
import { ObservedCustomLock } from './custom-lock.ts';
import type { DriverGrant } from './driver.ts';
import { KeyLookup } from './key-lookup.ts';

it('asks servers that do not show the lock only when an attempt is over', async () => {
  const clock = clockFrom(newOrigin());
  const grants: ((grant: DriverGrant) => void)[] = [];
  let asked = 0;
  const lock = new ObservedCustomLock({
    traits: () => ({ word: 'orders', asks: true }),
    driver: {
      wantsLock: async () => {},
      acquire: () => new Promise((resolve) => grants.push(resolve)),
      release: async () => 'released',
    },
    lookup: new KeyLookup([], { quorum: 1, leaseStep: 1, sessions: false, clock, limit: 100 }),
    refusals: async () => {
      asked += 1;
      return [];
    },
    key: undefined,
    ttl: 1_000,
    hasLease: true,
    clock,
    otherHolders: { ownsKey: () => false, hadLatestGrant: () => false } as never,
    attemptLength: 20,
    close: async () => {},
  });
  expect(await lock.acquire()).toMatchObject({ outcome: 'refused', waits: true });
  expect(asked).toBe(1);
  const granted = lock.acquire();
  grants[0]?.({});
  expect(await granted).toMatchObject({ outcome: 'granted' });
  expect(asked).toBe(1);
});

it.each([
  ['a late query has set on other servers is no lease', ['redis-4', 'redis-5'], false],
  ['a minority of its servers has renewed is no lease', ['redis-1', 'redis-2'], false],
  ['a majority has is a lease', ['redis-1', 'redis-2', 'redis-5'], true],
])('a key that %s', async (_, later, isRunning) => {
  const clock = clockFrom(newOrigin());
  let nodes = ['redis-1', 'redis-2', 'redis-3'];
  const find = async () => {
    const until = clock.now() + millisToNanos(60_000);
    const inferredAnswers = nodes.map((node) => ({ node, said: 'granted', at: 0 }));
    return {
      held: [
        { token: 'mine', inferredAnswers, isMinority: nodes.length < 3, until, latestEnd: until },
      ],
      complete: true,
      from: clock.now(),
    };
  };
  const lock = new ObservedCustomLock({
    driver: { acquire: async () => ({}) },
    lookup: { find },
    refusals: async () => [],
    otherHolders: { ownsKey: () => false, hadLatestGrant: () => false },
    key: 'orders',
    ttl: 60_000,
    attemptLength: 60_000,
    clock,
  } as never);
  await lock.acquire();
  nodes = later;
  expect(Number((await lock.currentLease('mine'))?.latestEnd) > clock.now()).toBe(isRunning);
});

it.each([
  [undefined, 29],
  [1_000, 5],
])(
  'with attempts of up to %s ms, asks the servers %i times in a wait of 2.9 s',
  async (longestAttempt, times) => {
    vi.useFakeTimers({ now: 0 });
    onTestFinished(() => void vi.useRealTimers());
    const refusals = vi.fn(async () => []);
    const clock = { now: () => millisToNanos(Date.now()) };
    const driver = { acquire: () => new Promise(() => {}) };
    const lock = new ObservedCustomLock({
      driver,
      refusals,
      key: 'orders',
      attemptLength: 100,
      longestAttempt,
      clock,
    } as never);
    while (Date.now() < 2_900) await Promise.all([lock.acquire(), vi.runAllTimersAsync()]);
    expect(refusals).toHaveBeenCalledTimes(times);
  },
);
