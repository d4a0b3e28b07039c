import { expect, it } from 'vitest';
import {
  commit,
  inTransaction,
  recorded,
  redis,
  type Sent,
  sql,
} from '../../../history/exchanges.fixture.ts';
import { profileOfCall } from '../learn/places.ts';
import { profileOf } from '../service.fixture.ts';
import { likeliestFirst } from './guarded-writes.ts';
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
