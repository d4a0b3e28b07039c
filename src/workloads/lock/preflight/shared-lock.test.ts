import { expect, it } from 'vitest';
import { type EntryReadings, entriesOfHolders, type LockEntries } from './shared-lock.ts';

const readings = (
  ...[first, both, second, nobody]: readonly Readonly<Record<string, string>>[]
): EntryReadings => {
  const of = (entries: Readonly<Record<string, string>> = {}): LockEntries =>
    new Map(Object.entries(entries));
  return { first: of(first), both: of(both), second: of(second), nobody: of(nobody) };
};

it.each([
  [
    'members of a sorted set',
    readings({ 'orders a': '' }, { 'orders a': '', 'orders b': '' }, { 'orders b': '' }, {}),
    ['orders a', 'orders b'],
  ],
  [
    'a key for each',
    readings({ 'orders:1': 'a' }, { 'orders:1': 'a', 'orders:2': 'b' }, { 'orders:2': 'b' }, {}),
    ['orders:1', 'orders:2'],
  ],
  [
    'a count of readers',
    readings({ readers: '1' }, { readers: '2' }, { readers: '1' }, {}),
    ['readers'],
  ],
  [
    'a count of permits left',
    readings({ permits: '2' }, { permits: '1' }, { permits: '2' }, { permits: '3' }),
    ['permits'],
  ],
  [
    'the last permit, whose key is gone',
    readings({ permits: '1' }, {}, { permits: '1' }, { permits: '2' }),
    ['permits'],
  ],
])('finds both holders in %s', (_, seen, entries) => {
  expect(entriesOfHolders(seen)).toEqual(entries);
});

it.each([
  ['whose value was overwritten', readings({ orders: 'a' }, { orders: 'b' }, { orders: 'b' }, {})],
  ['that ignores a refusal', readings({ orders: 'a' }, { orders: 'a' }, {}, {})],
  ['that has no key', readings({}, {}, {}, {})],
  [
    'with a fencing counter',
    readings(
      { orders: 'a', token: '7' },
      { orders: 'b', token: '8' },
      { orders: 'b', token: '8' },
      { token: '8' },
    ),
  ],
  [
    'whose holders also store that they are alive',
    readings(
      { orders: 'a', 'seen a': '1' },
      { orders: 'a', 'seen a': '1', 'seen b': '2' },
      { 'seen a': '1', 'seen b': '2' },
      { 'seen a': '1', 'seen b': '2' },
    ),
  ],
])('does not take a broken mutex for a semaphore: one %s', (_, seen) => {
  expect(entriesOfHolders(seen)).toEqual([]);
});
