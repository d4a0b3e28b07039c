import { describe, expect, it } from 'vitest';
import {
  doneAt,
  effectOf,
  lastingWrites,
  mayWrite,
  overwrittenKeysOf,
  targetOf,
  touches,
  writesCache,
} from './call-effects.ts';
import {
  commit,
  EMPTY,
  expiring,
  inTransaction,
  recorded,
  redis,
  type Sent,
  sql,
  textsOf,
} from './exchanges.fixture.ts';
import type { Exchange } from './traffic.ts';

const only = (query: Sent): Exchange => recorded(query)[0] as Exchange;

it('names a table without its schema and quotes, and a key as it is', () => {
  const queries = recorded(sql('UPDATE public."Order"'), redis('GET', 'Shop.Stock'));
  expect(queries.map(targetOf)).toEqual(['order', 'Shop.Stock']);
});

it('sees that a query touches the tables of its joins', () => {
  const join = only(sql('SELECT carts', { tables: ['carts', 'coupons'] }));
  const names = ['carts', 'coupons', 'orders', undefined];
  expect(names.filter((name) => touches(join, name))).toEqual(['carts', 'coupons']);
});

it('dates a query by its reply, if it has one', () => {
  const queries = recorded(sql('UPDATE stock'), sql('UPDATE stock', { reply: null }));
  expect(queries.map((query) => doneAt(query) > query.at)).toEqual([true, false]);
});

it.each([
  ['transfer', 'SELECT "transfer" ($1, $2)', true],
  ['stock', 'SELECT count(*) FROM stock', false],
  ['nextval', "SELECT nextval('ids')", false],
  ['pg_advisory_xact_lock', 'SELECT pg_advisory_xact_lock(1)', false],
])('tells whether a SELECT of %s may write', (subject, text, writes) => {
  expect(mayWrite(only(sql(`SELECT ${subject}`, { text })))).toBe(writes);
});

it('lets a write take effect with the next commit of its connection, or else at once', () => {
  const queries = recorded(
    commit(),
    sql('INSERT audit'),
    inTransaction('UPDATE stock'),
    commit({ connection: 2 }),
    commit(),
  );
  const effects = queries.slice(1, 3).map((write) => effectOf(write, queries).line);
  expect(effects).toEqual([2, 5]);
});

it.each<[string, Sent[], boolean]>([
  ['an expiring value after a miss', [redis('GET', 'a', EMPTY), expiring('SET', 'a', 60)], true],
  ['its removal', [redis('GET', 'a', EMPTY), redis('SETEX', 'a'), redis('DEL', 'a')], true],
  ['a value that stays', [redis('GET', 'a', EMPTY), redis('SET', 'a')], false],
  ['a key that was not read', [redis('GET', 'b', EMPTY), redis('SETEX', 'a')], false],
  ['the removal of data', [redis('GET', 'a'), redis('DEL', 'a')], false],
])('tells a cache from data: %s', (_, sent, isCache) => {
  const queries = recorded(...sent);
  expect(writesCache(queries.at(-1) as Exchange, queries)).toBe(isCache);
});

describe('the lasting writes of a call', () => {
  const UPDATE = inTransaction('UPDATE stock');

  it('are its committed and its single writes, without its lock', () => {
    const queries = recorded(
      redis('SET NX', 'lock'),
      sql('SELECT stock'),
      UPDATE,
      commit(),
      redis('INCR', 'sold'),
      redis('DEL', 'lock'),
    );
    expect(textsOf(lastingWrites(queries))).toEqual(['UPDATE stock', 'INCR sold']);
  });

  it.each<[string, Sent[]]>([
    ['changes no row', [sql('UPDATE stock', EMPTY)]],
    ['fails', [sql('UPDATE stock', { reply: { error: true } })]],
    ['is never committed', [UPDATE]],
    ['has a commit that fails', [UPDATE, commit({ reply: { error: true } })]],
    ['has a commit that rolls back', [UPDATE, commit({ reply: { text: 'ROLLBACK' } })]],
  ])('lack a write that %s', (_, sent) => {
    expect(lastingWrites(recorded(...sent))).toEqual([]);
  });

  it('include a transaction without a reply only if the test has dropped that reply', () => {
    const queries = recorded(UPDATE, commit({ reply: null }));
    expect(lastingWrites(queries)).toEqual([]);
    expect(textsOf(lastingWrites(queries, queries[1]))).toEqual(['UPDATE stock']);
  });
});

it('gives a commit only the writes of its own transaction', () => {
  const control = (shape: string): Sent => ({ ...sql(shape), shape, text: shape });
  const queries = recorded(
    sql('SELECT buy', { text: 'SELECT buy($1)' }),
    control('BEGIN'),
    inTransaction('INSERT orders'),
    control('ROLLBACK'),
    control('BEGIN'),
    inTransaction('INSERT audit'),
    commit(),
  );
  const writes = lastingWrites(queries);
  expect(textsOf(writes)).toEqual(['SELECT buy($1)', 'INSERT audit']);
  expect(textsOf(writes.map((write) => effectOf(write, queries)))).toEqual([
    'SELECT buy($1)',
    'COMMIT',
  ]);
});

it.each<[string, Sent[], string[]]>([
  ['GET and SET', [redis('GET', 'a'), redis('SET', 'a')], ['a']],
  ['HGETALL and HSET', [redis('HGETALL', 'a'), redis('HSET', 'a', EMPTY)], ['a']],
  ['MGET and SET', [redis('MGET', 'a', { keys: ['a', 'b'] }), redis('SET', 'b')], ['b']],
  ['a miss and SET', [redis('GET', 'a', EMPTY), redis('SET', 'a')], []],
  ['EXISTS and SET', [redis('EXISTS', 'a'), redis('SET', 'a')], []],
  ['GET and INCR', [redis('GET', 'a'), redis('INCR', 'a')], []],
  ['SET and GET', [redis('SET', 'a'), redis('GET', 'a')], []],
])('finds the keys that %s read and then overwrite', (_, queries, keys) => {
  expect(overwrittenKeysOf(recorded(...queries))).toEqual(keys);
});
