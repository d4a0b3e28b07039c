import { expect, it } from 'vitest';
import { LockKeys } from './lock-keys.ts';

it('matches patterns only at their stars', () => {
  const keys = new LockKeys({ exact: ['a*', ''], patterns: ['job:*:lock', 'x*y*y'] });
  const names = ['a*', 'ab', '', 'job:7:lock', 'job:lock', 'my-job:7:lock', 'xyy', 'xy'];
  expect(names.filter((name) => keys.has(name))).toEqual(['a*', 'job:7:lock', 'xyy']);
});

it('shows no value in a preflight', () => {
  const keys = new LockKeys({ exact: ['orders'], patterns: ['*'], mode: 'preflight' });
  keys.noteQuery('SET NX', ['customer']);
  keys.created('SET NX', 'customer');
  expect([
    keys.follows('customer'),
    keys.showsValueOf('customer'),
    keys.showsValueOf('orders'),
  ]).toEqual([true, false, false]);
});

it('shows the values of only those keys of an acquire script that it has created', () => {
  const keys = new LockKeys({ exact: [], patterns: ['order:*'], acquires: ['script 3f2a1b'] });
  keys.noteQuery('script 3f2a1b', ['order:7', 'order:7:customer']);
  keys.created('script 3f2a1b', 'order:7');
  keys.created('SET NX', 'order:7:session');
  expect(
    ['order:7', 'order:7:customer', 'order:7:session'].filter((key) => keys.showsValueOf(key)),
  ).toEqual(['order:7']);
});

it("follows every key of a job's lock, and shows values where a condition has created it", () => {
  const keys = new LockKeys({ exact: [], patterns: ['job:*'] });
  keys.created('SET NX', 'job:7');
  keys.created('SET', 'job:8');
  expect([keys.follows('job:8'), keys.showsValueOf('job:8'), keys.showsValueOf('job:7')]).toEqual([
    true,
    false,
    true,
  ]);
});

it("finds the lock's name in a key with another prefix, if the lock's key has that name", () => {
  const concerns = (key: string): boolean =>
    new LockKeys({ exact: [key], name: 'orders' }).concerns('lock-signal:orders');
  expect([concerns('lock:orders'), concerns('billing')]).toEqual([true, false]);
});
