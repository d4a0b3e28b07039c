import { describe, expect, it } from 'vitest';
import { signatureOf } from '../../history/call-queries.ts';
import {
  commit,
  EMPTY,
  inTransaction,
  recorded,
  redis,
  type Sent,
  sql,
} from '../../history/exchanges.fixture.ts';
import { hasUsualConflict } from './conflict.ts';
import type { Interleaving } from './interleaving.ts';
import { decidingQueries } from './older-races.ts';

const byRival = (queries: readonly Sent[]): Sent[] =>
  queries.map((query) => ({ ...query, by: 'c2', connection: 2 }));

const interleaving = (...sent: Sent[]): Interleaving => {
  const queries = recorded(...sent);
  const first = queries.filter(({ by }) => by === 'c1');
  const rival = queries.filter(({ by }) => by === 'c2');
  return { first, rival, held: undefined, isOneInstance: false, usual: first.map(signatureOf) };
};

/** c1 reads, c2 makes the whole call, and then c1 writes. */
const overtaken = (reads: Sent[], writes: Sent[]): Interleaving =>
  interleaving(...reads, ...byRival([...reads, ...writes]), ...writes);

/** The stale read and the conflicting write that the proof marks. */
const marked = (calls: Interleaving, invariant = './check.sh', inTurn: Sent[] = []) =>
  decidingQueries(calls, { invariant, inTurn: recorded(...inTurn) })
    ?.remarks.filter(([, remark]) => remark !== '')
    .map(([{ by, text }]) => `${by} ${text}`);

const READ = sql('SELECT stock');
const WRITE = sql('UPDATE stock');

it('marks the read and the write of the call that finishes last', () => {
  expect(marked(overtaken([READ], [WRITE]))).toEqual(['c1 SELECT stock', 'c1 UPDATE stock']);
});

it('counts a read as stale until the other write is committed', () => {
  const write = inTransaction('UPDATE stock');
  const calls = interleaving(
    READ,
    write,
    ...byRival([READ]),
    commit(),
    ...byRival([write, commit()]),
  );
  expect(marked(calls)).toEqual(['c2 SELECT stock', 'c2 UPDATE stock']);
});

it.each<[string, Interleaving]>([
  ['the calls ran in turn', interleaving(READ, WRITE, ...byRival([READ, WRITE]))],
  ['the write follows no read of its table', overtaken([sql('SELECT users')], [WRITE])],
  [
    'the other write changed nothing',
    interleaving(READ, ...byRival([READ, { ...WRITE, ...EMPTY }]), WRITE),
  ],
  ['both only fill a cache', overtaken([redis('GET', 'page', EMPTY)], [redis('SETEX', 'page')])],
])('finds no conflict if %s', (_, calls) => {
  expect([marked(calls), hasUsualConflict(calls)]).toEqual([undefined, false]);
});

it('finds no conflict on rows that were locked from their read to their write', () => {
  const claim = sql('SELECT jobs', { text: 'SELECT id FROM jobs FOR UPDATE SKIP LOCKED' });
  const calls = overtaken([claim], [inTransaction('UPDATE jobs'), commit()]);
  expect([marked(calls), hasUsualConflict(calls)]).toEqual([undefined, false]);
});

describe('of a conflict in the requests and another in their jobs', () => {
  const by = (instance: string, ...sent: Sent[]): Sent[] =>
    sent.map((query) => ({ ...query, by: instance, connection: Number(instance[1]) }));
  const readOrder = sql('SELECT orders');
  const writeOrder = sql('UPDATE orders');
  const queries = recorded(
    ...[readOrder, ...by('c2', readOrder, writeOrder), writeOrder],
    ...[...by('c3', READ), ...by('c4', READ, WRITE), ...by('c3', WRITE)],
  );
  const calls: Interleaving = {
    ...interleaving(),
    first: queries.filter((query) => ['c1', 'c3'].includes(query.by)),
    rival: queries.filter((query) => ['c2', 'c4'].includes(query.by)),
    roles: ['web', 'worker'],
  };

  it('the first is named if a second request gets no job in turn', () => {
    expect(marked(calls, 'stock', [readOrder])?.[1]).toBe('c1 UPDATE orders');
  });

  it('the second is named if it gets one, and the evidence points there', () => {
    const inTurn = [readOrder, writeOrder, ...by('c3', READ, WRITE)];
    expect(marked(calls, 'stock', inTurn)?.[1]).toBe('c3 UPDATE stock');
  });
});

describe('of two conflicts', () => {
  const reads = [sql('SELECT sessions'), sql('SELECT orders')];
  const touchSession = sql('UPDATE sessions');
  const writes = [touchSession, sql('INSERT orders')];
  const calls = overtaken(reads, writes);
  const ON_ORDERS = ['c1 SELECT orders', 'c1 INSERT orders'];

  it('the one on the table of the invariant is named', () => {
    expect(marked(calls, 'SELECT count(*) <= 1 FROM public.Orders')).toEqual(ON_ORDERS);
  });

  it('the one whose write a second call leaves out is named', () => {
    expect(marked(calls, './check.sh', [...reads, touchSession])).toEqual(ON_ORDERS);
  });

  it('one that a second call never reaches is not named, although the invariant points there', () => {
    const check = redis('GET', 'paid', EMPTY);
    const guarded = overtaken([check, READ], [redis('SET', 'paid'), WRITE]);
    expect(marked(guarded, 'stock', [redis('GET', 'paid')])?.[0]).toBe(`c1 ${check.text}`);
  });

  it.each<[string, string, Sent[]]>([
    ['there is no evidence', './check.sh', []],
    ['the invariant names both tables', 'SELECT true FROM orders, sessions', []],
    ['the invariant names only a similar table', 'SELECT true FROM orders_archive', []],
    [
      'a second call reaches only one, and makes its write',
      './check.sh',
      [...reads.slice(0, 1), touchSession],
    ],
    ['a second call makes both writes', './check.sh', [...reads, ...writes]],
  ])('none is named if %s', (_, invariant, inTurn) => {
    expect(marked(calls, invariant, inTurn)).toBeUndefined();
  });
});

describe('of several stale reads', () => {
  const read = (digest: string, text: string): Sent =>
    sql('SELECT stock', { shape: `SELECT stock ${digest}`, text });
  const check = read('111111', 'SELECT id FROM stock');
  const sum = read('222222', 'SELECT sum(n) FROM stock');
  const label = read('333333', 'SELECT name FROM stock');
  const calls = overtaken([check, sum, label], [WRITE]);

  it('the one that gets another reply in turn is marked', () => {
    const inTurn = [{ ...check, ...EMPTY }, sum, label];
    expect(marked(calls, '', inTurn)?.[0]).toBe(`c1 ${check.text}`);
  });

  it('one that adds up rows is marked otherwise', () => {
    expect(marked(calls)?.[0]).toBe(`c1 ${sum.text}`);
  });
});

it.each<[string, Sent, Sent]>([
  ['FOR UPDATE in the same transaction', READ, WRITE],
  ['unique index', READ, sql('INSERT stock')],
  ['had ended before the write', { ...READ, text: 'SELECT n FROM stock FOR UPDATE' }, WRITE],
  ['atomic command', redis('GET', 'stock'), redis('SET', 'stock')],
])('fits its advice to the requests: %s', (advice, read, write) => {
  const mistake = decidingQueries(overtaken([read], [write]), { invariant: '', inTurn: [] });
  expect(mistake?.advice).toContain(advice);
});

it.each([
  ['FOR UPDATE', /^Both requests already lock a row/],
  ['FOR UPDATE SKIP LOCKED', /first lock a row that both requests need/],
])('fits its advice to calls that have read another row %s', (clause, advice) => {
  const parent = sql('SELECT rooms', { text: `SELECT id FROM rooms ${clause}` });
  const calls = overtaken([parent, READ], [sql('INSERT stock')]);
  expect(decidingQueries(calls, { invariant: '', inTurn: [] })?.advice).toMatch(advice);
});

it('calls a conflict usual only if a usual call sends its requests', () => {
  const calls = overtaken([READ], [WRITE]);
  const withoutWrite = { ...calls, usual: calls.usual.slice(0, 1) };
  expect([calls, withoutWrite].map(hasUsualConflict)).toEqual([true, false]);
});

it('does not blame the only conflict if the invariant is about another write', () => {
  const calls = overtaken([sql('SELECT sessions')], [sql('UPDATE sessions'), sql('INSERT orders')]);
  expect(marked(calls, 'select count(*) <= 1 from orders')).toBeUndefined();
});
