import { expect, it } from 'vitest';
import { signatureOf } from '../../../../history/call-queries.ts';
import { EMPTY, recorded, redis, type Sent, sql } from '../../../../history/exchanges.fixture.ts';
import { lastProgressIn } from './call-progress.ts';

const LOCK = redis('SET NX', 'lock');
const REFUSED = { ...LOCK, ...EMPTY };
const READ = sql('SELECT stock');
const PROFILE = { first: recorded(LOCK, READ, READ).map(signatureOf) };

it.each<[string, Sent[], number | undefined, number, boolean]>([
  ['has sent nothing', [], undefined, 0, false],
  ['repeats a query as a usual call does', [LOCK, READ, READ], 3, 0, false],
  ['repeats it more often', [LOCK, READ, READ, READ, READ], 3, 2, false],
  ['awaits its first reply', [{ ...LOCK, reply: null }], 1, 0, false],
  ['polls for a lock', [REFUSED, REFUSED, { ...LOCK, reply: null }], 1, 2, true],
  ['polls with two commands', [REFUSED, redis('PTTL', 'lock'), REFUSED], 2, 1, true],
  ['gets the lock in the end', [REFUSED, REFUSED, LOCK], 3, 0, false],
  ['works through other keys', [redis('GET', 'a'), redis('GET', 'b')], 2, 0, true],
])('finds the last step forward of a call that %s', (_, sent, ...expected) => {
  const { last, repeats, isUnusual } = lastProgressIn(recorded(...sent), PROFILE);
  expect([last?.line, repeats.length, isUnusual]).toEqual(expected);
});
