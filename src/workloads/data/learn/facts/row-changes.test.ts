import { describe, expect, it } from 'vitest';
import type { TableChanges, TableRow } from '../../../../model/table-changes.ts';
import { changedRow, newRow, removedRow } from './observations.fixture.ts';
import { differingChanges, rowChangesOf } from './row-changes.ts';

const OLD = { id: '1', state: 'new', Views: '0' };
const PAID = { id: '1', state: 'paid', Views: '1' };
const orders = (removed: TableRow[], added: TableRow[], key = ['id']): TableChanges => ({
  table: 'orders',
  key,
  removed,
  added,
});

it('pairs the forms of a row by its key, and keeps only the columns that have changed', () => {
  const gone = { ...OLD, id: '2' };
  const added = { ...OLD, id: '3' };
  expect(rowChangesOf([orders([gone, OLD], [added, { ...OLD, state: null }])])).toEqual([
    { ...newRow('orders', added), idColumn: 'id' },
    changedRow('orders', '1', { state: null }, OLD),
    removedRow('orders', gone),
  ]);
});

it.each([
  ['has no key', []],
  ['has a key of which only a part is equal', ['id', 'state']],
])('pairs no rows if the table %s', (_, key) => {
  expect(rowChangesOf([orders([OLD], [PAID], key)])).toEqual([
    newRow('orders', PAID),
    removedRow('orders', OLD),
  ]);
});

it('sees that a document has lost a field', () => {
  expect(rowChangesOf([orders([OLD], [{ id: '1', Views: '0' }])])[0]?.values).toEqual({
    state: null,
  });
});

describe('--ignore', () => {
  const tables = [orders([OLD], [PAID]), { ...orders([OLD], [PAID]), table: 'orders_log' }];
  const columnsWith = (...ignored: string[]): string[] =>
    rowChangesOf(tables, ignored).map(({ table, values }) => `${table}: ${Object.keys(values)}`);

  it('hides a column in its own table only, whatever its letter case', () => {
    expect(columnsWith('column:orders.views')).toEqual([
      'orders: state',
      'orders_log: state,Views',
    ]);
  });

  it('hides a table, and none whose name begins alike', () => {
    expect(columnsWith('table:orders')).toEqual(['orders_log: state,Views']);
  });

  it('drops a changed row of which nothing is left, but never a new row', () => {
    const changes = orders([OLD], [{ ...OLD, Views: '1' }, { id: '2' }]);
    expect(rowChangesOf([changes], ['column:orders.views', 'column:orders.id'])).toEqual([
      { ...newRow('orders', {}), idColumn: 'id' },
    ]);
  });
});

describe('two experiments', () => {
  const row = newRow('tips', { a: '1', b: '2' });

  it('are equal whatever the order of their rows and columns', () => {
    const other = newRow('tips', { a: '3' });
    expect(differingChanges([row, other], [other, newRow('tips', { b: '2', a: '1' })])).toEqual([]);
  });

  it('differ by a duplicate row, whichever has it', () => {
    expect(differingChanges([row, row], [row])).toEqual([row]);
    expect(differingChanges([row], [row, row])).toEqual([row]);
  });

  it.each([
    ['null and its name', newRow('t', { a: null }), newRow('t', { a: 'null' })],
    [
      'the row that has changed',
      changedRow('t', '1', { a: '1' }),
      changedRow('t', '2', { a: '1' }),
    ],
    ['the kind of change', newRow('t', { a: '1' }), removedRow('t', { a: '1' })],
  ])('differ by %s', (_, one, other) => {
    expect(differingChanges([one], [other])).toEqual([one, other]);
  });
});
