import { expect, it } from 'vitest';
import { jsonChanges, jsonTablesOf } from '../../service/rows/json-tables.ts';
import { rowChangesOf } from './row-changes.ts';

const changesOf = (before: unknown, after: unknown) =>
  rowChangesOf(jsonChanges(jsonTablesOf(before), jsonTablesOf(after))).map(
    ({ kind, table, values }) => [`${kind} ${table}`, values],
  );

it('reads a list of objects as a table, and all other values as one row', () => {
  const state = { stock: 3, Orders: [{ id: 1, user: { name: 'ann' }, note: null }] };
  expect(Object.fromEntries(jsonTablesOf(state))).toEqual({
    state: [{ '#': '1', stock: '3' }],
    orders: [{ id: '1', 'user.name': 'ann', note: null }],
  });
});

it('sees no change in the order of rows or fields, or in an empty list', () => {
  const before = { rows: [{ a: 1, b: 2 }, { a: 3 }] };
  expect(changesOf(before, { rows: [{ a: 3 }, { b: 2, a: 1 }], more: [] })).toEqual([]);
});

it.each<[string, unknown, unknown, unknown[]]>([
  ['a bare number', 3, 2, [['changed state', { value: '2' }]]],
  ['a key that has gone', { a: 1, b: 1 }, { a: 1 }, [['changed state', { b: null }]]],
  [
    'a duplicate in a list of texts',
    { q: ['a'] },
    { q: ['a', 'a'] },
    [['changed state', { q: '["a","a"]' }]],
  ],
  ['the first row of a list', [], [{ n: 1 }], [['new rows', { n: '1' }]]],
  [
    'a second row with the same id',
    [{ id: 1 }],
    [{ id: 1 }, { id: 1 }],
    [['new rows', { id: '1' }]],
  ],
  [
    'a field of a document from mongoexport',
    [{ _id: { $oid: 'a' }, n: 1 }],
    [{ _id: { $oid: 'a' }, n: 2 }],
    [['changed rows', { n: '2' }]],
  ],
  [
    'an item that has moved to another parent',
    { carts: [{ id: 1, items: [{ sku: 'a' }] }, { id: 2 }] },
    { carts: [{ id: 1 }, { id: 2, items: [{ sku: 'a' }] }] },
    [
      ['new carts.items', { sku: 'a', '(parent)': '2' }],
      ['removed carts.items', { sku: 'a', '(parent)': '1' }],
    ],
  ],
])('sees %s', (_, before, after, changes) => {
  expect(changesOf(before, after)).toEqual(changes);
});
