import { expect, it } from 'vitest';
import {
  EMPTY,
  expiring,
  recorded,
  redis,
  type Sent,
  sql,
  textsOf,
} from '../../../../history/exchanges.fixture.ts';
import { profileOfCall } from '../../learn/requests/places.ts';
import { profileOf } from '../../service/service.fixture.ts';
import { Barrier, dataWritesIn } from './barrier.ts';

const LOGIN = sql('SELECT users');
const LOCK = expiring('SET NX', 'lock:7', 2_000);
const SECOND_VOTE = { ...LOCK, node: 'redis-2' };
const REFUSED = redis('SET NX', 'lock:7', EMPTY);
const DRAW = redis('INCR', 'tokens');
const READ = sql('SELECT wallets');
const RELEASES = [redis('DEL', 'lock:7'), redis('DEL', 'lock:7', { node: 'redis-2' })];
const LOG = sql('INSERT visits');
const USUAL = recorded(
  LOGIN,
  LOCK,
  SECOND_VOTE,
  DRAW,
  READ,
  sql('UPDATE wallets'),
  ...RELEASES,
  LOG,
);
const barrier = new Barrier(recorded(LOGIN, REFUSED), profileOf([], profileOfCall(USUAL)), true);

it.each<[string, Sent[], string[]]>([
  [
    'gives up, releases its votes and logs the visit',
    [LOGIN, REFUSED, SECOND_VOTE, ...RELEASES, LOG],
    [],
  ],
  ['finds no row', [LOGIN, LOCK, { ...READ, ...EMPTY }], ['SELECT wallets']],
  ['waits for a row lock', [LOGIN, LOCK, { ...READ, reply: null }], ['SELECT wallets']],
  ['reaches a new primary', [LOGIN, LOCK, { ...DRAW, node: 'redis-3' }], ['INCR tokens']],
])('tells how far a request has got that %s', (_, sent, beyond) => {
  expect(textsOf(barrier.queriesBeyond(recorded(...sent)))).toEqual(beyond);
});

it('does not take the queries around the lock for an attempt to get it', () => {
  expect(textsOf(barrier.attemptsAmong(recorded(LOGIN, REFUSED, LOG)))).toEqual(['SET NX lock:7']);
});

it('does not take a script that tries the lock for a write', () => {
  const script = { traits: { use: 'unknown', verb: 'script' } } as const;
  const sent = recorded(redis('EVALSHA', 'lock:7', script), redis('EVALSHA', 'wallet:7', script));
  expect(textsOf(dataWritesIn(sent, profileOf([], profileOfCall(USUAL))))).toEqual([
    'EVALSHA wallet:7',
  ]);
});
