import { expect, it } from 'vitest';
import {
  commit,
  expiring,
  inTransaction,
  recorded,
  redis,
  type Sent,
  sql,
} from '../../../../history/exchanges.fixture.ts';
import { checkAfter, keysAtStakeIn, likeliestFirst } from '../../learn/requests/guarded-writes.ts';
import { profileOfCall } from '../../learn/requests/places.ts';
import { profileOf } from '../../service/service.fixture.ts';
import { slugOf, stalePlacesIn } from './plan-data.ts';

const READ = sql('SELECT wallets');

it.each<[string, Sent[], string[]]>([
  [
    'the write after a stored token',
    [redis('INCR', 'tokens'), sql('INSERT wallets'), sql('UPDATE wallets')],
    ['update-wallets', 'incr', 'insert-wallets'],
  ],
  [
    'the update between two logs',
    [READ, sql('INSERT tries'), sql('UPDATE wallets'), sql('INSERT audit')],
    ['update-wallets', 'insert-audit', 'insert-tries'],
  ],
  [
    'the first write of the transaction that has the update',
    [READ, inTransaction('INSERT entries'), inTransaction('UPDATE wallets'), commit()],
    ['insert-entries', 'commit'],
  ],
])('aims first at %s', (_, sent, expected) => {
  const profile = profileOf([], profileOfCall(recorded(...sent)));
  expect(likeliestFirst(stalePlacesIn(profile), profile).map(slugOf)).toEqual(expected);
});

const underLock = (...sent: Sent[]) =>
  profileOf(
    [],
    profileOfCall(recorded(expiring('SET NX', 'lock', 2_000), ...sent, redis('DEL', 'lock'))),
  );

it('also aims at a check after the last guarded write', () => {
  const profile = underLock(sql('INSERT approvals'), sql('SELECT users'), sql('SELECT approvals'));
  expect(checkAfter(stalePlacesIn(profile), profile).map(slugOf)).toEqual(['select-approvals']);
});

it('aims at a key that expires, unless it caches what the database has', () => {
  const get = redis('GET', 'cart');
  const set = expiring('SET', 'cart', 86_400_000);
  expect(stalePlacesIn(underLock(get, set)).map(slugOf)).toEqual(['set']);
  expect(stalePlacesIn(underLock(get, READ, set))).toEqual([]);
});

it('knows which keys a lost lock puts at stake', () => {
  const balance = underLock(
    redis('GET', 'balance'),
    redis('SET', 'balance'),
    redis('INCR', 'hits'),
  );
  const cache = underLock(redis('GET', 'cart'), READ, expiring('SET', 'cart', 86_400_000));
  expect(keysAtStakeIn(balance, 'pause')).toEqual(['balance']);
  expect(keysAtStakeIn(balance, 'kill')).toEqual([]);
  expect(keysAtStakeIn(cache, 'pause')).toEqual([]);
});
