import { expect, it } from 'vitest';
import { callOf, newRow } from '../../learn/facts/observations.fixture.ts';
import { hasOnlyMissedCache } from './cache-misses.ts';
import { mismatchOf, type Result } from './comparison.ts';

/** Each call inserts into its tables. A `?` marks an insert between the miss and the fill. */
const resultOf = (calls: string[][], lastStatus = '200'): Result => ({
  relations: [],
  changes: calls.flat().map((table) => newRow(table.replace('?', ''), {})),
  calls: calls.map((tables, index) => ({
    ...callOf(index === 0 ? 1 : 2),
    ...(index === 1 && { inShort: lastStatus }),
    writes: tables.map((name) => {
      const table = name.replace('?', '');
      return { shape: `INSERT ${table}`, table, isOnCacheMiss: name !== table };
    }),
  })),
});

it.for([
  ['excuses the log of a miss', ['lookups?', 'quotes'], ['quotes'], '200', true],
  ['does not excuse a write outside the miss', ['payments', 'audit'], ['audit'], '200', false],
  [
    'does not excuse a key at which a request stops',
    ['audit', 'payments?'],
    ['audit'],
    '200',
    false,
  ],
  ['does not excuse a key that marks a duplicate', ['payments?', 'audit'], ['audit'], '208', false],
] as const)('%s', ([, first, second, status, expected]) => {
  const sample = resultOf([[...first], [...second]], status);
  const mismatch = mismatchOf(
    resultOf([[...first], [...first]]),
    [sample],
    ({ side }) => `${side}`,
  );
  expect(mismatch && hasOnlyMissedCache(mismatch, [sample])).toBe(expected);
});
