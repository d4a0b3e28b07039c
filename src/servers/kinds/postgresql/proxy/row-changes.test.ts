import { expect, it } from 'vitest';
import { readLockRow } from '../lock-row.ts';
import { RowChanges } from './row-changes.ts';

const TABLE = { name: 'locks', known_by: ['name'], types: { version: 'bigint' } };
const A = { owner: 'a' };
const NO_END = Number.POSITIVE_INFINITY;

type Write = readonly [
  at: number,
  by: string,
  shape: string,
  fields: Record<string, unknown>,
  end: number,
];

const changesOf = (...writes: Write[]): string => {
  const lines: string[] = [];
  const changes = new RowChanges(({ what, by, resumes }) =>
    lines.push([resumes ? 'resumed' : what, by].join(' ').trim()),
  );
  for (const [at, by, shape, fields, end] of writes) {
    changes.committed(
      { ...readLockRow(fields, TABLE, end !== NO_END), content: JSON.stringify(fields), end },
      { by, shape },
      at,
      at,
    );
  }
  return lines.join(', ');
};

it.each<readonly [string, Write, string]>([
  ['a release that ends the lease now', [50, 'c1', 'release', A, 50], ', deleted c1'],
  [
    'a release that clears a flag',
    [50, 'c1', 'release', { ...A, locked: false }, 100],
    ', deleted c1',
  ],
  ['a refused upsert that writes the row back', [50, 'c2', 'take', { ...A, version: 2 }, 100], ''],
  [
    'a late renewal of a row that nobody took',
    [150, 'c1', 'renew', A, 250],
    ', expired, resumed c1',
  ],
  ['a takeover under the same name', [150, 'c2', 'take', A, 250], ', expired, created c2'],
  ['an early takeover under the same name', [50, 'c2', 'take', A, 150], ', overwritten c2'],
  [
    'a grant that arrives after its own end',
    [300, 'c2', 'take', { owner: 'b' }, 250],
    ', expired, created c2, expired',
  ],
])('reads %s', (_, write, changes) =>
  expect(changesOf([0, 'c1', 'take', A, 100], write)).toBe(`created c1${changes}`),
);

it('names no author where a row without an owner or an end may have changed hands', () => {
  const changes = changesOf(
    [0, 'c1', 'insert', { version: 1 }, NO_END],
    [5, 'c1', 'update', { version: 2 }, NO_END],
    [9, 'c2', 'update', { version: 3 }, NO_END],
  );
  expect(changes).toBe('created c1, renewed c1, overwritten');
});
