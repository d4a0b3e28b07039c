import { expect, it } from 'vitest';
import { EMPTY, recorded, type Sent, sql } from '../../../history/exchanges.fixture.ts';
import { mayInfluence } from './influence.ts';

const UPDATE = sql('UPDATE orders', { text: 'UPDATE orders SET state = ?', reply: { answer: 1 } });
const read = (answer: number, from = 'orders') =>
  sql(`SELECT ${from}`, { text: `SELECT state FROM ${from}`, reply: { answer } });
const effectsOf = (sent: readonly Sent[], row: string) => ({
  queries: recorded(...sent),
  tables: ['orders'],
  oldRows: new Map([[row, 'orders']]),
});

const influences = (
  alone: Sent,
  after: Sent,
  { writes = [UPDATE], row = 'other', routine = [] as string[] } = {},
) =>
  mayInfluence({
    writer: effectsOf(writes, 'one'),
    alone: effectsOf([alone], row),
    after: effectsOf([after], row),
    routine,
    views: ['totals'],
  });

it('sees no influence on other rows, or in an answer that varies by itself', () => {
  expect(influences(read(1), read(1))).toBe(false);
  expect(influences(UPDATE, UPDATE)).toBe(false);
  expect(influences(read(1, 'users'), read(2, 'users'))).toBe(false);
});

it('sees a changed answer, also through a view, and a common row', () => {
  expect(influences(read(1), read(2))).toBe(true);
  expect(influences(read(1, 'totals'), read(2, 'totals'))).toBe(true);
  expect(influences(UPDATE, { ...UPDATE, ...EMPTY })).toBe(true);
  expect(influences(UPDATE, UPDATE, { row: 'one' })).toBe(true);
});

it('assumes an influence of what is there only between two commits', () => {
  expect(influences(read(1), read(1), { writes: [UPDATE, UPDATE] })).toBe(true);
});

it('leaves out a routine write', () => {
  expect(
    influences(read(1), read(2), { routine: recorded(UPDATE).map(({ shape }) => shape) }),
  ).toBe(false);
});
