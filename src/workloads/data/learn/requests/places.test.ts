import { describe, expect, it } from 'vitest';
import type { Background } from '../../../../history/background.ts';
import { signatureOf } from '../../../../history/call-queries.ts';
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
} from '../../../../history/exchanges.fixture.ts';
import type { FinishedCall } from '../../service/calls/calls.ts';
import { noReply } from '../../service/clients/reply.ts';
import { firstOnlyPlaces, profileOfCall, queriesOfEveryCall } from './places.ts';

const READ = sql('SELECT stock');
const WRITE = inTransaction('UPDATE stock');
const POINTS = inTransaction('INSERT points');

const backgroundWith = (...sent: Sent[]): Background => ({
  background: recorded(...sent).map(signatureOf),
});
const placesOf = (sent: Sent[], background?: Background) =>
  profileOfCall(recorded(...sent), background).requests;

it('gives each query its purpose, and marks the queries that write', () => {
  const roles: [Sent, string][] = [
    [redis('GET', 'page', EMPTY), 'read'],
    [redis('SETEX', 'page'), 'cache, writes'],
    [sql('SELECT users'), 'other'],
    [sql('SELECT carts', { tables: ['carts', 'stock'] }), 'read'],
    [sql('SELECT shops', { text: 'SELECT * FROM shops FOR UPDATE' }), 'lock'],
    [WRITE, 'write, writes'],
    [commit(), 'commit, writes'],
    [sql('INSERT audit'), 'statement, writes'],
    [redis('INCR', 'sold'), 'command, writes'],
    [sql('SELECT users'), 'other'],
    [commit(), 'other'],
  ];
  const places = placesOf(roles.map(([sent]) => sent));
  expect(places.map(({ role, writes }) => (writes ? `${role}, writes` : role))).toEqual(
    roles.map(([, role]) => role),
  );
});

it('expects that a function may write any table that the call has read', () => {
  const places = placesOf([READ, sql('SELECT buy', { text: 'SELECT buy($1)' })]);
  expect(places.map(({ role }) => role)).toEqual(['read', 'statement']);
});

it('finds a lock, its lease, and the queries under it', () => {
  const sale = redis('INCR', 'sold');
  const queries = recorded(expiring('SET NX', 'lock', 3_000), sale, redis('DEL', 'lock'), sale);
  const profile = profileOfCall(queries);
  expect(profile).toMatchObject({ locks: true, lease: 3_000 });
  expect(profile.requests.map(({ role, count, isLocked }) => ({ role, count, isLocked }))).toEqual([
    { role: 'lock', count: 1 },
    { role: 'command', count: 1, isLocked: true },
    { role: 'other', count: 1 },
    { role: 'command', count: 2 },
  ]);
});

it('does not count the commands on the keys of idle instances', () => {
  const sent = [redis('SET', 'worker:1:alive'), redis('SET', 'stock')];
  const places = placesOf(sent, { background: [], idleKeys: ['worker:*:alive'] });
  expect(places[1]).toMatchObject({ shape: 'SET', count: 1, notOn: ['worker:*:alive'] });
});

describe('an earlier statement of its transaction', () => {
  it('finds a commit', () => {
    const places = placesOf([WRITE, commit(), WRITE, { ...READ, connection: 2 }, commit()]);
    expect(places.at(-1)).toMatchObject({ shape: WRITE.shape, count: 2, followedBy: 'COMMIT' });
  });

  it('finds a write that a background job sends too, and its commit', () => {
    expect(placesOf([READ, POINTS, commit()], backgroundWith(POINTS)).slice(1)).toMatchObject([
      { shape: READ.shape, followedBy: POINTS.shape, role: 'write', isShared: true },
      { shape: READ.shape, followedBy: 'COMMIT', role: 'commit' },
    ]);
  });

  it('is not taken from the transaction before', () => {
    const places = placesOf([WRITE, commit(), POINTS, commit()], backgroundWith(POINTS));
    expect(places.slice(2).map(({ shape, followedBy }) => [shape, followedBy])).toEqual([
      [POINTS.shape, undefined],
      [POINTS.shape, 'COMMIT'],
    ]);
  });
});

describe('the queries of every call', () => {
  const POLL = sql('SELECT jobs', { connection: 2 });
  const callWith = (beforeReply: Sent[], afterReply: Sent[] = []): FinishedCall => {
    const sent = recorded(...beforeReply, ...afterReply);
    const returnedAt = sent[beforeReply.length]?.at ?? Number.POSITIVE_INFINITY;
    return { from: 0, reply: noReply(''), begin: undefined, queries: sent, sent, returnedAt };
  };
  const commonTo = (call: FinishedCall, earlier: FinishedCall, ...idle: Sent[]): string[] =>
    textsOf(queriesOfEveryCall(call, earlier, backgroundWith(...idle)));

  it('keep a write that a background job sends too, and drop its polls', () => {
    const write = { ...POINTS, connection: 3 };
    const call = callWith([READ, POLL, write, commit({ connection: 3 })]);
    expect(commonTo(call, call, POLL, POINTS)).toEqual(['SELECT stock', 'INSERT points', 'COMMIT']);
  });

  it('lack such a write unless it came before the reply each time', () => {
    const early = callWith([READ, POINTS]);
    const late = callWith([READ], [POINTS]);
    expect(commonTo(early, late, POINTS)).toEqual(['SELECT stock']);
    expect(commonTo(late, early, POINTS)).toEqual(['SELECT stock']);
  });

  it('lack what comes only now and then, and keep work after the reply', () => {
    const after = [WRITE, commit()];
    const renewing = callWith([READ, redis('PEXPIRE', 'lock')], after);
    expect(commonTo(renewing, callWith([READ], after))).toEqual([
      'SELECT stock',
      'UPDATE stock',
      'COMMIT',
    ]);
  });
});

it.each<[string, Sent[], string[]]>([
  ['declares a queue', [redis('SADD', 'queues')], []],
  ['checks a set first', [redis('SISMEMBER', 'seeded'), redis('SADD', 'seeded')], ['SADD']],
  ['adds to a set and seeds', [redis('SADD', 'seeded'), redis('SET', 'stock')], ['SADD', 'SET']],
])('finds the places to race in a first call that %s', (_, sent, shapes) => {
  const queries = recorded(...sent, redis('LPUSH', 'jobs'));
  const firstOnly = queries.filter(({ shape }) => ['SADD', 'SET'].includes(shape));
  const places = firstOnlyPlaces(queries, firstOnly, { background: [] });
  expect(places.map(({ shape }) => shape)).toEqual(shapes);
});

it('lists the polls with which a worker finds its work, which get no place', () => {
  const background = backgroundWith(sql('UPDATE outbox', EMPTY), redis('RPOP', 'jobs', EMPTY));
  const queries = recorded(
    sql('INSERT outbox'),
    sql('UPDATE outbox', { by: 'c3' }),
    redis('LPUSH', 'jobs', { by: 'c3' }),
    redis('RPOP', 'jobs', { by: 'c4' }),
  );
  const profile = profileOfCall(queries, { ...background, idleKeys: ['jobs'] }, ['web', 'worker']);
  expect(profile.requests.map(({ shape }) => shape)).toEqual(['INSERT outbox 0a0a0a', 'LPUSH']);
  expect(profile.jobPolls).toEqual([
    { worker: 'worker', node: 'data', shape: 'UPDATE outbox 0a0a0a' },
    { worker: 'worker', node: 'redis-1', shape: 'RPOP' },
  ]);
});
