import { expect, it } from 'vitest';
import { contractIn } from './contract-options.ts';

it('takes one permit for a mutex', () => {
  expect(contractIn({ permits: 1 })).toBeUndefined();
});

it('lets a read-write lock be reentrant', () => {
  expect(contractIn({ readWrite: true, reentrant: true })).toEqual({
    readWrite: true,
    reentrant: true,
  });
});

it.each([
  [{ permits: 0 }, '--permits 0: not a number of permits'],
  [{ permits: 2, oncePer: '1s' }, '--permits and --once-per are different promises'],
  [{ oncePer: '7s' }, '--once-per 7s: no part of the calendar'],
])('refuses %j', (flags, message) => {
  expect(() => contractIn(flags)).toThrow(message);
});
