import { describe, expect, it } from 'vitest';
import type { CallProfile, DataAccess } from '../../../../model/stored/call-profile.ts';
import { profileOf } from '../../service/service.fixture.ts';
import { aimedAtPair, pairNameOf, pairsOf } from './pairs.ts';
import { caseOf } from './plan-data.ts';

const using = (access: Partial<DataAccess>): CallProfile =>
  profileOf([access.writes ? 'statement' : 'read'], {
    access: { reads: [], writes: [], ...access },
  });
const WRITER = using({ reads: ['users'], writes: ['orders'] });

it.each<[string, CallProfile, boolean]>([
  ['writes the same table', using({ writes: ['orders'] }), true],
  ['writes a table that it reads', using({ writes: ['users'] }), true],
  ['reads the table that it writes', using({ reads: ['orders'], writes: ['bills'] }), true],
  ['may use any table', using({ writes: ['bills'], isOpen: true }), true],
  ['reads through a view', using({ reads: ['summary'], isOpen: true }), true],
  ['has unknown tables', profileOf(['statement']), true],
  ['shares only a table that both read', using({ reads: ['users'], writes: ['bills'] }), false],
])(
  'decides alike in both orders whether a writer races with a request that %s',
  (_, other, isRaced) => {
    const hasPair = (first: CallProfile, second: CallProfile): boolean =>
      pairsOf({ ...first, others: [second] })
        .raced.map(pairNameOf)
        .includes('1-with-2');
    expect([hasPair(WRITER, other), hasPair(other, WRITER)]).toEqual([isRaced, isRaced]);
  },
);

it('races each writer with itself, and counts the pairs that it skips', () => {
  const others = [using({ reads: ['orders'] }), using({ writes: ['bills'] })];
  const { raced, skipped } = pairsOf({ ...WRITER, others });
  expect([raced.map(pairNameOf), skipped]).toEqual([['1-with-1', '1-with-2', '3-with-3'], 3]);
});

it('always races a single request', () => {
  expect(pairsOf(profileOf([]))).toEqual({ raced: [[0, 0]], skipped: 0 });
});

describe('a trial', () => {
  const plain = caseOf({ fault: 'race', rounds: 2 }, WRITER);
  const profile = { ...WRITER, others: [WRITER, { ...WRITER, restores: false }] };

  it('keeps its released name and fields with a single request', () => {
    expect(aimedAtPair(plain, WRITER, [0, 0])).toEqual(plain);
  });

  it('is named after the held request first', () => {
    expect(aimedAtPair(plain, profile, [0, 1]).name).toBe('race-plain-of-1-with-2');
    expect(aimedAtPair(plain, profile, [0, 1], 2)).toMatchObject({
      name: 'race-plain-of-2-with-1',
      trial: { data: { pair: [0, 1], heldSide: 2 } },
    });
  });

  it('gets fresh servers if the data of the other request cannot be restored', () => {
    expect(aimedAtPair(plain, profile, [0, 2])).toMatchObject({ isCold: true, isAlone: true });
    expect(aimedAtPair(plain, profile, [0, 1]).isCold).toBeUndefined();
  });
});
