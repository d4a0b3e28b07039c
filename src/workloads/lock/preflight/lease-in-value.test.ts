import { expect, it } from 'vitest';
import type { HistoryEvent } from '../../../model/event.ts';
import { leaseInValue, mayReadValue } from './lease-in-value.ts';

const NOW = 1_798_300_722_100;

it.each([
  ['seconds with a fraction', '1798300729.08', { leaseInValue: true }],
  ['whole seconds', '1798300729', { leaseInValue: true, ownTtl: 6_000 }],
  ['a lease just below the requested one', '1798300728.08', { leaseInValue: true, ownTtl: 6_000 }],
  ['milliseconds after an owner', 'host-7:1798300729050', { leaseInValue: true }],
  [
    'nanoseconds in JSON',
    '{"since":1798300722,"until":1798300729050000000}',
    { leaseInValue: true },
  ],
  ['a lease of its own', '1798300752.05', { leaseInValue: true, ownTtl: 30_000 }],
  ['the time of the grant', '1798300722.09', undefined],
  ['a token with such digits', 'ab1798300729cd', undefined],
  ['a random number', '4798300729', undefined],
  ['no value', undefined, undefined],
])('reads %s', (_, value, lease) => expect(leaseInValue(value, NOW)).toEqual(lease));

it('takes the lease from the value only if the time to live is much longer', () => {
  expect(leaseInValue('1798300729.08', NOW, 3_600_000)).toEqual({ leaseInValue: true });
  expect(leaseInValue('1798300729.08', NOW, 8_000)).toBeUndefined();
});

it('finds a waiter that reads the value, but not by its release', () => {
  const query = (at: number, shape: string) =>
    ({ type: 'request', by: 'c2', topic: 'lock', at, shape }) as HistoryEvent;
  const enter = { type: 'enter', writer: 'c2', at: 3 } as HistoryEvent;
  expect(mayReadValue([query(1, 'SETNX'), query(2, 'GET'), enter], 'c2')).toBe(true);
  expect(mayReadValue([query(1, 'SETNX'), query(2, 'SET NX'), enter, query(4, 'GET')], 'c2')).toBe(
    false,
  );
});
