import { expect, it } from 'vitest';
import {
  commit,
  inTransaction,
  recorded,
  redis,
  type Sent,
  sql,
} from '../../../../history/exchanges.fixture.ts';
import { accessOf } from './data-access.ts';

const accessTo = (...sent: Sent[]) => accessOf(recorded(...sent), ['summary']);

it('lists joined tables as read, and only the target of a write as written', () => {
  expect(
    accessTo(
      sql('SELECT carts', { tables: ['carts', 'users'] }),
      sql('SELECT orders'),
      inTransaction('INSERT orders', { tables: ['orders', 'prices'] }),
      commit(),
    ),
  ).toEqual({ reads: ['carts', 'users', 'prices'], writes: ['orders'] });
});

it('gives a table one name, however a query spells it', () => {
  expect(accessTo(sql('UPDATE public."Orders"')).writes).toEqual(['orders']);
});

it('counts a write that has changed nothing, since it may in a race', () => {
  expect(accessTo(sql('UPDATE orders', { reply: { refused: true, text: '0' } })).writes).toEqual([
    'orders',
  ]);
});

it('lists keys without their ids, and every key of a script as written', () => {
  const script = redis('EVAL', 'stock', { keys: ['stock', 'sold'] });
  expect(accessTo(redis('GET', 'user:7'), redis('INCR', 'cart:7'), script)).toEqual({
    reads: ['user:*'],
    writes: ['cart:*', 'stock', 'sold'],
  });
});

it('takes every table of a WITH query for written', () => {
  expect(accessTo(sql('WITH moved', { tables: ['carts', 'orders'] }))).toEqual({
    reads: [],
    writes: expect.arrayContaining(['carts', 'orders']),
  });
});

it.each([
  ['a function', sql('SELECT transfer', { text: 'SELECT transfer($1, $2)' })],
  ['a function beside a table', sql('SELECT orders', { text: 'SELECT pay(id) FROM orders' })],
  ['a function in WITH', sql('WITH r', { text: 'WITH r AS (SELECT pay(?)) SELECT * FROM r' })],
  ['a procedure', sql('CALL transfer')],
  ['a view', sql('SELECT summary')],
  ['a script without keys', redis('EVAL', '', { keys: [] })],
])('allows for any table or key behind %s', (_, sent) => {
  expect(accessTo(sent).isOpen).toBe(true);
});
