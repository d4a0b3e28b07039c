import { expect, it } from 'vitest';
import { comparisonsOf, type DataResult, dataResultOf, undeclaredHarms } from './data-results.ts';
import { tallyText } from './data-table.ts';
import type { Tally } from './harms.ts';
import { type Row, readPairs, stallOf } from './rows.ts';

const SOUND: Tally = { sent: 11, confirmed: 11, unanswered: 0, stored: 11 };

it.each<[Partial<Tally>, string]>([
  [{}, '11 / 11 / 11'],
  [{ confirmed: 6, stored: 6 }, '11 / 6 / 6'],
  [{ stored: 22 }, '11 / 11 / 22, **11 repeated**'],
  [{ confirmed: 9, stored: 16 }, '11 / 9 / 16, **5 repeated**, 2 unconfirmed'],
  [{ confirmed: 6, stored: 6, halves: 2 }, '11 / 6 / 6, **2 half committed**'],
  [{ stored: 10 }, '11 / 11 / 10, **1 lost**'],
  [{ distinct: 10 }, '11 / 11 / 11, **1 repeated**, **1 lost**'],
  [{ confirmed: 8, unanswered: 3, stored: 8 }, '11 / 8 / 8, **3 never answered**'],
])('a stall with %o reads %s', (change, text) => {
  expect(tallyText({ ...SOUND, ...change })).toBe(text);
});

// Its note declares unconfirmed writes, and nothing else.
const pair = readPairs().find(({ defaults }) => defaults.name === 'ioredis.single.defaults');
const [proposal] = pair?.proposals ?? [];
if (!pair || !proposal) throw new Error('clients.yaml has no settings for ioredis');
const { defaults } = pair;

const resultFor = (row: Row, change: Partial<Tally>): DataResult => ({
  subject: row.name,
  digest: row.digest,
  stallMillis: stallOf(row.client),
  build: '',
  date: '',
  cores: 2,
  load: 1,
  took: 0,
  tallies: { web: { ...SOUND, ...change } },
});

it.each<[Partial<Tally>, Partial<Tally>, string[]]>([
  [{}, { stored: 12 }, ['repeated']],
  [{}, { confirmed: 4 }, []],
  [{ stored: 14 }, { stored: 14 }, []],
  [{ stored: 14 }, { stored: 23 }, ['repeated']],
  [{ stored: 14 }, { halves: 1 }, ['half']],
])('defaults with %o and settings with %o leave %o undeclared', (before, after, harms) => {
  const results = [resultFor(defaults, before), resultFor(proposal.row, after)];
  expect(comparisonsOf([pair], results).flatMap(undeclaredHarms)).toEqual(harms);
});

it('a result counts only for the code and the stall with which it was measured', () => {
  const result = resultFor(defaults, {});
  expect(dataResultOf(defaults, [result])).toBe(result);
  expect(dataResultOf(defaults, [{ ...result, digest: 'other' }])).toBeUndefined();
  expect(dataResultOf(defaults, [{ ...result, stallMillis: 1_000 }])).toBeUndefined();
});
