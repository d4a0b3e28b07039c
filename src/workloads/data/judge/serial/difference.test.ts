import { expect, it } from 'vitest';
import { callOf, changedRow, newRow, removedRow } from '../../learn/facts/observations.fixture.ts';
import { ANY_VALUE } from '../../learn/facts/readings.ts';
import type { RowChange } from '../../learn/facts/row-changes.ts';
import { differenceInWords, differenceOf } from './difference.ts';

const CALLS = [callOf(1), callOf(2)];
const nameOf = (side: number): string => (side === 1 ? 'pay' : 'cancel');

const described = (inTurn: RowChange[], atOnce: RowChange[], showsValues = true) => {
  const mismatch = {
    trial: { calls: CALLS, changes: atOnce, relations: [] },
    nearest: { calls: CALLS, changes: inTurn, relations: [] },
    tables: [],
    hasOtherReplies: false,
  };
  const difference = differenceOf(mismatch, {
    nameOf,
    showsValues,
  });
  const lines = difference.rows.slice(1).map((row) => Object.values(row).join(' | '));
  return { ...difference, lines, words: differenceInWords(mismatch) };
};

it('shows what differs first, and names only that', () => {
  const payment = newRow('payments', { sum: '5' });
  expect(
    described(
      [payment, changedRow('orders', '7', { State: 'paid' })],
      [payment, changedRow('orders', '7', { State: 'cancelled' }), newRow('refunds', {})],
    ),
  ).toMatchObject({
    lines: [
      'orders.State | paid | cancelled',
      'refunds | 0 new rows | 1 new row',
      'payments | 1 new row | 1 new row',
    ],
    words: 'orders.State and refunds',
    ignorable: ['column:orders.state', 'table:refunds'],
  });
});

it('shows the old value of a column that only one experiment has changed', () => {
  const inTurn = [changedRow('sites', '1', { name: 'new' }, { name: 'old' })];
  expect(described(inTurn, []).lines).toEqual(['sites.name | new | old']);
  expect(described(inTurn, [], false).lines).toEqual(['sites.name | changed | unchanged']);
});

it('compares a new row with the most similar one', () => {
  const row = (user: string, number: string) => newRow('tickets', { user, mail: user, number });
  expect(
    described([row('ann', '1'), row('bob', '2')], [row('bob', '3'), row('ann', '3')]).lines[0],
  ).toBe('tickets.number | 1 | 3');
});

it.each([
  [ANY_VALUE, 'some value'],
  ['', "''"],
  ['two\nlines', 'two lines'],
  ['x'.repeat(41), `${'x'.repeat(39)}…`],
])('shows the value %j as %s', (value, text) => {
  const [line] = described([newRow('t', { c: value })], [newRow('t', { c: null })]).lines;
  expect(line).toBe(`t.c | ${text} | null`);
});

it('shows two long values from where they part', () => {
  const rowWith = (end: string) => [newRow('t', { c: 'x'.repeat(60) + end })];
  expect(described(rowWith('a'), rowWith('b')).lines[0]).toMatch(/^t\.c \| …x+a \| …x+b$/);
});

it('offers no --ignore for more differences than it shows', () => {
  const rows = Array.from({ length: 11 }, (_, index) => newRow(`t${index}`, {}));
  expect(described([], rows.slice(1)).ignorable).toHaveLength(10);
  expect(described([], rows).ignorable).toEqual([]);
});

it('lists both columns of replies in the serial order, and counts the repeats', () => {
  const nearest = { calls: [callOf(2), callOf(1, 'refused')], changes: [], relations: [] };
  const calls = [callOf(1), ...Array.from({ length: 5 }, () => callOf(2, 'refused')), callOf(2)];
  const mismatch = { nearest, trial: { ...nearest, calls }, tables: [], hasOtherReplies: true };
  expect(differenceOf(mismatch, { nameOf, showsValues: false })).toEqual({
    rows: [{ what: 'replies', inTurn: '200, 409', atOnce: '5 times 409, 200, 200' }],
    order: ['cancel', 'pay'],
    ignorable: [],
  });
});

it('has no value and no key of any kind of change without --show-values', () => {
  const changesWith = (value: string): RowChange[][] => [
    [],
    [newRow('t', { c: value })],
    [removedRow('t', { c: value })],
    [changedRow('t', 'secret-key', { c: value }, { c: 'secret-before' })],
    [changedRow('t', value, { d: value }, { d: 'secret-before' })],
  ];
  const all = (showsValues: boolean): string =>
    JSON.stringify(
      changesWith('secret-1').map((inTurn) =>
        changesWith('secret-2').map((atOnce) => described(inTurn, atOnce, showsValues)),
      ),
    );
  expect(all(true)).toContain('secret');
  expect(all(false)).not.toContain('secret');
});
