import { expect, it } from 'vitest';
import type { Result } from './comparison.ts';
import { namesChangedTwiceIn } from './updated-fields.ts';

const sample = (sides: number[], ...changes: object[]) =>
  ({ calls: sides.map((side) => ({ side })), changes }) as unknown as Result;
const badge = (id: string) => ({ table: 'badges', kind: 'new', id: {}, values: { id } });
const stock = (units: string) => ({
  table: 'stock',
  kind: 'changed',
  id: { id: '1' },
  values: { units, state: 'sold' },
});
const ONCE = sample([0], badge('1'), stock('0'));

it.each([
  ['nothing', sample([0, 1], badge('2'), stock('0')), []],
  ['a further row', sample([0, 1], badge('1'), badge('2'), stock('0')), ['badges']],
  ['a further step', sample([0, 1], badge('1'), stock('-1')), ['stock.units']],
  ['an unknown effect, if it began the order', sample([1, 0], badge('1')), undefined],
])('sees that the second request adds %s', (_, twice, expected) => {
  expect(namesChangedTwiceIn([ONCE, twice])).toEqual(expected);
});
