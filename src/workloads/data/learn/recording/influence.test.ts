import { describe, expect, it } from 'vitest';
import { EMPTY, recorded, type Sent, sql } from '../../../../history/exchanges.fixture.ts';
import { mayInfluence } from './influence.ts';

const UPDATE = sql('UPDATE orders', { text: 'UPDATE orders SET state = ?', reply: { answer: 1 } });
const read = (answer: number, from = 'orders') =>
  sql(`SELECT ${from}`, { text: `SELECT state FROM ${from}`, reply: { answer } });
const effectsOf = (sent: readonly Sent[], row: string) => ({
  queries: recorded(...sent),
  tables: ['orders'],
  oldRows: new Map([[row, 'orders']]),
  reply: { inShort: '200', json: '{}' },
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
    varying: [],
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

it('assumes an influence on a join of tables that two commits change', () => {
  const text = 'SELECT state FROM orders JOIN stock ON true';
  const join = { ...read(1), text, tables: ['orders', 'stock'] };
  const writes = [UPDATE, sql('UPDATE stock')];
  expect(influences(join, join, { writes })).toBe(true);
  expect(influences(read(1), read(1), { writes })).toBe(false);
});

it('leaves out a routine write', () => {
  expect(
    influences(read(1), read(2), { routine: recorded(UPDATE).map(({ shape }) => shape) }),
  ).toBe(false);
});

describe('an answer that differs in every replay', () => {
  const returning = (answer: number, rows = 1, text = 'UPDATE orders SET at = ? RETURNING at') =>
    sql('UPDATE orders', { text, reply: { answer, text: `UPDATE ${rows}` } });
  const withReadBack = (answer: number) => [returning(answer), read(answer)];
  const replyAt = (second: number, total = 1) => ({
    inShort: '200',
    json: `{"at":"2030-01-01T10:00:0${second}Z","total":${total}}`,
  });
  const isInfluenced = (
    queriesWith: (answer: number) => Sent[],
    { row = 'other', total = 1, varying = [UPDATE.shape, read(1).shape] } = {},
  ) =>
    mayInfluence({
      writer: effectsOf([UPDATE], 'one'),
      alone: { ...effectsOf(queriesWith(1), 'other'), reply: replyAt(1) },
      after: { ...effectsOf(queriesWith(2), row), reply: replyAt(2, total) },
      routine: [],
      views: [],
      varying,
    });

  it('shows no influence if the same rows are updated, and read back for the same reply', () => {
    expect(isInfluenced(withReadBack)).toBe(false);
  });

  it.each([
    ['the update meets another row', { row: 'third' }],
    ['the reply differs', { total: 2 }],
    ['the read was never seen to vary', { varying: [UPDATE.shape] }],
  ])('counts if %s', (_, change) => {
    expect(isInfluenced(withReadBack, change)).toBe(true);
  });

  const WITH_SUBQUERY = 'UPDATE orders SET n = (SELECT max(n) FROM orders) RETURNING n';
  it.each<[string, (answer: number) => Sent[]]>([
    ['a write follows the read', (answer) => [read(answer), returning(answer)]],
    ['two reads differ', (answer) => [...withReadBack(answer), read(answer)]],
    ['the update also meets a row that it leaves as it is', (answer) => [returning(answer, 2)]],
    ['the update reads other rows', (answer) => [returning(answer, 1, WITH_SUBQUERY)]],
  ])('counts if %s', (_, queriesWith) => {
    expect(isInfluenced(queriesWith)).toBe(true);
  });
});
