import { expect, it } from 'vitest';
import { LockKeys } from './lock-keys.ts';

it('matches patterns only at their stars', () => {
  const keys = new LockKeys({ exact: ['a*', ''], patterns: ['job:*:lock', 'x*y*y'] });
  const names = ['a*', 'ab', '', 'job:7:lock', 'job:lock', 'my-job:7:lock', 'xyy', 'xy'];
  expect(names.filter((name) => keys.has(name))).toEqual(['a*', 'job:7:lock', 'xyy']);
});

it('shows no value of a key that only * matches', () => {
  const keys = new LockKeys({ exact: ['orders'], patterns: ['*'] });
  expect([keys.has('customer'), keys.showsValueOf('customer'), keys.showsValueOf('orders')]).toEqual([true, false, true]);
});

it("finds the lock's name in a key with another prefix, if the lock's key has that name", () => {
  const concerns = (key: string): boolean => new LockKeys({ exact: [key], name: 'orders' }).concerns('lock-signal:orders');
  expect([concerns('lock:orders'), concerns('billing')]).toEqual([true, false]);
});
