import { expect, it } from 'vitest';
import { leaseInValue } from './lease-in-value.ts';

const NOW = 1_798_300_722_100;

it.each([
  ['seconds with a fraction', '1798300729.08', { leaseInValue: true }],
  ['whole seconds, rounded up', '1798300730', { leaseInValue: true }],
  ['milliseconds after an owner', 'host-7:1798300729050', { leaseInValue: true }],
  ['nanoseconds in JSON', '{"since":1798300722,"until":1798300729050000000}', { leaseInValue: true }],
  ['a lease of its own', '1798300752.05', { leaseInValue: true, ownTtl: 30_000 }],
  ['the time of the grant', '1798300722.09', undefined],
  ['a token with such digits', 'ab1798300729cd', undefined],
  ['a random number', '4798300729', undefined],
  ['no value', undefined, undefined],
])('reads %s', (_, value, lease) => expect(leaseInValue(value, NOW)).toEqual(lease));
