import { expect, it } from 'vitest';
import { EMPTY, recorded, redis, type Sent, sql } from '../../history/exchanges.fixture.ts';
import type { Exchange } from '../../history/traffic.ts';
import { remedyOf } from './remedies.ts';

/** The call has looked for the key `fee` before its read. */
const remedyAfter = (read: Sent, missed: Sent[], write: Sent): string | undefined => {
  const first = recorded(redis('GET', 'fee', EMPTY), read, write);
  const staleRead = {
    read: first[1] as Exchange,
    write: first[2] as Exchange,
    missed: recorded(...missed),
  };
  return remedyOf(staleRead, {
    first,
    rival: [],
    held: undefined,
    isOneInstance: false,
    usual: [],
  });
};

const READ = sql('SELECT books');
const SUM = sql('SELECT books', { text: 'SELECT sum(pages) FROM books' });
const LOCKING = sql('SELECT books', { text: 'SELECT id FROM books FOR UPDATE' });
const INSERT = sql('INSERT books');
const UPDATE = sql('UPDATE books');
const DELETE = sql('DELETE books');

it.each<[string, Sent, Sent, Sent]>([
  ['Add a unique index', { ...READ, ...EMPTY }, INSERT, INSERT],
  ['missed a row', { ...READ, ...EMPTY }, INSERT, sql('DELETE shelves')],
  ['missed a row', LOCKING, INSERT, UPDATE],
  ['counted or summed', SUM, INSERT, INSERT],
  ['conditional UPDATE', READ, UPDATE, UPDATE],
  ['foreign key', READ, DELETE, sql('INSERT reviews')],
  ['changed no row', READ, DELETE, { ...DELETE, ...EMPTY }],
  ['row lock had ended', LOCKING, UPDATE, UPDATE],
  ['cache was filled', READ, UPDATE, redis('SET', 'fee')],
  ['atomic command', redis('GET', 'fee'), redis('SET', 'fee'), redis('SET', 'fee')],
])('says "%s"', (words, read, missed, write) => {
  expect(remedyAfter(read, [missed], write)).toContain(words);
});

it('gives no remedy if it has not seen what changed the rows, as behind a view', () => {
  expect(remedyAfter(READ, [], UPDATE)).toBeUndefined();
});

it('gives none for a key that guards a write to another server', () => {
  expect(remedyAfter(redis('GET', 'paid'), [redis('SET', 'paid')], INSERT)).toBeUndefined();
});
