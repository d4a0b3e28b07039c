import { expect, it } from 'vitest';
import type { RowChange } from '../../learn/facts/row-changes.ts';
import { Lifetime } from './lifetimes.ts';

const sale = (quote: string, price: string): RowChange[] => [
  { table: 'sales', kind: 'new', id: {}, values: { quote, price } },
];

it('accepts a replay that differs only as fresh preparations do, but not one with another price', () => {
  const lifetime = new Lifetime();
  expect(lifetime.isAsFresh(sale('a', '10'), 0)).toBe(false);
  lifetime.fresh.push(sale('b', '10'), sale('c', '10'));
  expect(lifetime.isAsFresh(sale('a', '10'), 0)).toBe(true);
  expect(lifetime.isAsFresh(sale('a', '20'), 0)).toBe(false);
});
