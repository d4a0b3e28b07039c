import { expect, it } from 'vitest';
import { EMPTY, recorded, redis, type Sent, sql } from '../../history/exchanges.fixture.ts';
import type { Exchange } from '../../history/traffic.ts';
import type { ColumnTraits, Difference } from '../../model/stored/difference.ts';
import { remedyOf } from './choose-remedy.ts';
import { remedyInWords } from './remedies.ts';

/** The call has looked for the key `fee` before its read. */
const remedyAfter = (
  read: Sent,
  missed: Sent[],
  write: Sent,
  difference?: Difference,
): string | undefined => {
  const first = recorded(redis('GET', 'fee', EMPTY), read, write);
  const staleRead = {
    read: first[1] as Exchange,
    write: first[2] as Exchange,
    missed: recorded(...missed),
  };
  const remedy = remedyOf(staleRead, {
    first,
    rival: [],
    held: undefined,
    isOneInstance: false,
    usual: [],
    difference,
  });
  return remedy && remedyInWords(remedy);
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

const harmTo = (names: string[], traits: Partial<ColumnTraits>): Difference => ({
  rows: [
    { what: 'replies', inTurn: '200, 200', atOnce: '200, 200' },
    ...names.map((what) => ({ what, inTurn: 'one value', atOnce: 'another value' })),
  ],
  order: [],
  ignorable: [],
  traits: { timestamps: [], ...traits },
});

it('lets the database add only if the counters of that write are all the harm', () => {
  const adviceOn = (names: string[], counted: string[]) => {
    const counters = counted.map((what) => ({ what, change: '+ 1' }));
    return remedyAfter(READ, [UPDATE], UPDATE, harmTo(names, { counters }));
  };
  const withCopy = ['books.loans', 'shelves.last_loan'];
  expect(adviceOn(['books.loans'], ['books.loans'])).toContain('SET loans = loans + 1.');
  expect(adviceOn(withCopy, ['books.loans'])).not.toContain('SET');
  expect(adviceOn(withCopy, withCopy)).not.toContain('SET');
});

it('offers no increment for a number within a JSON text', () => {
  const counters = [{ what: 'key:fee', change: '+ 1', isField: true } as const];
  const set = redis('SET', 'fee');
  expect(
    remedyAfter(redis('GET', 'fee'), [set], set, harmTo(['key:fee'], { counters })),
  ).not.toContain('INCRBY');
});

it('gives no remedy if it has not seen what changed the rows, as behind a view', () => {
  expect(remedyAfter(READ, [], UPDATE)).toBeUndefined();
});

it('gives none for a key that guards a write to another server', () => {
  expect(remedyAfter(redis('GET', 'paid'), [redis('SET', 'paid')], INSERT)).toBeUndefined();
});
