import { expect, it } from 'vitest';
import { warningsOnIgnored } from './ignored-names.ts';

const TABLES = [
  { table: 'stock', columns: ['id', 'units', 'updatedAt'] },
  { table: 'shop_order', columns: ['id'] },
  { table: 'other', columns: [] },
  { table: 'eu.log', columns: ['line'] },
];

it.each([
  ['column:stock.unit', 'column:stock.units'],
  ['column:stocks.updated_at', 'column:stock.updatedat'],
  ['table:stocks', 'table:stock'],
  ['table:order', 'table:shop_order'],
  ['table:public.stock', 'table:stock'],
  ['column:log.line', 'column:eu.log.line'],
  ['table:stock.units', 'column:stock.units'],
])('answers %s with %s', (typed, nearest) => {
  expect(warningsOnIgnored([typed], TABLES)).toEqual([
    expect.stringContaining(`The nearest name is ${nearest}.`),
  ]);
});

it('accepts real names, and the calls to an API', () => {
  const ignored = ['column:stock.updatedat', 'table:eu.log', 'table:{work}'];
  expect(warningsOnIgnored(ignored, TABLES)).toEqual([]);
});

it('suggests nothing if there is no table', () => {
  expect(warningsOnIgnored(['table:log'], [])).toEqual([
    '--ignore table:log leaves nothing out, since the test has found no such table.',
  ]);
});
