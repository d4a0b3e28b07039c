import { describe, expect, it } from 'vitest';
import { changedRow, newRow, removedRow } from './observations.fixture.ts';
import {
  ANY_VALUE,
  clockColumnsIn,
  maskOf,
  referenceColumnsIn,
  varyingColumnsIn,
} from './varying-columns.ts';

const ID = { table: 'orders', column: 'id', part: 'values' } as const;
const order = (id: string | null, state = 'paid') => newRow('orders', { id, state });

describe('a column', () => {
  it('varies if each repeat has a value of its own', () => {
    expect(varyingColumnsIn([order('1')], [order('2')])).toEqual([ID]);
  });

  it('does not vary for the order of rows, or for an extra row', () => {
    const one = order('1');
    const other = order('2', 'new');
    expect(varyingColumnsIn([one, other], [other, one])).toEqual([]);
    expect(varyingColumnsIn([one], [one, other])).toEqual([]);
    expect(varyingColumnsIn([one, other], [one])).toEqual([]);
  });

  it.each([
    ['2030-01-01 00:00:00.123+00', true],
    ['2029-12-31T13:00:00-11:00', true],
    ['1893456000', true],
    ['1893456000.25', true],
    ['1893456000000', true],
    ['1893456000000000000', true],
    ['2030-02-01 00:00:00', false],
    ['2030-01-01 01:00:00+00', false],
    ['1893459600', false],
    ['1000000000', false],
    ['18934560001', false],
    [null, false],
  ])('with the value %s has the present time: %s', (value, isClock) => {
    const now = Date.UTC(2030, 0, 1);
    expect(clockColumnsIn([order(value)], { from: now, to: now })).toEqual(isClock ? [ID] : []);
  });
});

describe('the mask', () => {
  const mask = maskOf([ID, { ...ID, column: 'token' }]);

  it('keeps the number of rows, null, other columns and other tables', () => {
    const payment = newRow('payments', { id: '4' });
    expect(mask([order('1'), order('2'), order(null), payment])).toEqual([
      order(ANY_VALUE),
      order(ANY_VALUE),
      order(null),
      payment,
    ]);
  });

  it('keeps which old row has changed, although the ids of new rows vary', () => {
    const change = changedRow('orders', '7', { state: 'paid' });
    expect(mask([change])).toEqual([change]);
  });

  it('drops a token that was renewed, and keeps one that was set or cleared', () => {
    const tokenFrom = (before: string | null, token: string | null) =>
      mask([changedRow('orders', '7', { token }, { token: before })]).map(({ values }) => values);
    expect([tokenFrom('a', 'b'), tokenFrom(null, 'b'), tokenFrom('a', null)]).toEqual([
      [],
      [{ token: ANY_VALUE }],
      [{ token: null }],
    ]);
  });

  it('drops a row that was replaced by its like, and keeps a second replacement', () => {
    const old = removedRow('orders', { id: '1', state: 'paid' });
    expect(mask([old, order('2')])).toEqual([]);
    expect(mask([old, order('2'), order('3')])).toEqual([order(ANY_VALUE)]);
  });
});

it('does not compare counted ids and their references, even if every repeat has the same', () => {
  const sale = (id: string, user: string) => [
    { ...newRow('orders', { id, user_id: user }), idColumn: 'id' },
    newRow('items', { order_id: id, count: '1' }),
  ];
  const columns = referenceColumnsIn([sale('1', '1'), sale('1', '2')]);
  expect(columns).toEqual([{ table: 'items', column: 'order_id', part: 'values' }]);
  expect(maskOf(columns)(sale('2', '1'))).toEqual(maskOf(columns)(sale('1', '1')));
  expect(maskOf(columns)(sale('1', '2'))).not.toEqual(maskOf(columns)(sale('1', '1')));
});
