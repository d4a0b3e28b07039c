import { expect, it } from 'vitest';
import { EMPTY, recorded, type Sent, sql } from '../../../../history/exchanges.fixture.ts';
import type { CallQuery } from '../../../../model/stored/call-query.ts';
import { profileOfCall } from '../../learn/requests/places.ts';
import { type PlayedOverlap, rivalPlacesIn } from '../../play/rounds/rival-places.ts';
import { profileOf } from '../../service/service.fixture.ts';
import { slugOf } from './plan-data.ts';

const READ = sql('SELECT wallets');
const WRITE = sql('UPDATE wallets');
const RACE = { fault: 'race' } as const;
const LOST = { fault: 'pause', enteredAfter: 2_000 } as const;

/** The first call is held at its last query. */
const placesAfter = (race: PlayedOverlap['race'], usual: Sent[], ofRival = usual): string[] => {
  const profile = profileOf([], profileOfCall(recorded(...usual)));
  const at = profile.requests.at(-1) as CallQuery;
  const overlap = {
    race,
    at,
    profile,
    rivalProfile: profile,
    ofRival: recorded(...ofRival),
    roles: [],
  };
  return rivalPlacesIn(overlap).map(slugOf);
};

it('holds a rival that has entered a lost lock before the same write', () => {
  expect(placesAfter(LOST, [READ, WRITE])).toEqual(['update-wallets']);
});

it('holds a rival before each run of writes that it does not make alone', () => {
  const further = [
    sql('INSERT audit'),
    sql('SELECT bonuses'),
    sql('INSERT bonuses'),
    sql('INSERT mails'),
  ];
  expect(placesAfter(RACE, [WRITE], [WRITE, ...further])).toEqual([
    'insert-audit',
    'insert-bonuses',
  ]);
});

it.each<[string, ...Parameters<typeof placesAfter>]>([
  ['it made only its usual writes', RACE, [READ, WRITE]],
  ['the lock has held', { fault: 'delay' }, [READ, WRITE], []],
  ['the first call is dead', { ...LOST, fault: 'kill' }, [READ, WRITE]],
  ['the first call has read nothing', LOST, [WRITE]],
  ['its write was refused', LOST, [READ, WRITE], [READ, { ...WRITE, ...EMPTY }]],
])('does not hold the rival if %s', (_, ...played) => {
  expect(placesAfter(...played)).toEqual([]);
});
