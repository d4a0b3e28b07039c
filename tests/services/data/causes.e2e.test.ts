/** Each race of the library gets the marks and the remedy of its true cause. */
// @module-tag nightly
// @sample blames the read of a deleted row
import { afterAll, expect, it } from 'vitest';
import { leftBehind } from '../../../src/cli/command.fixture.ts';
import { RACES, raced } from './library.fixture.ts';

afterAll(async () => expect(await leftBehind()).toEqual([]));

const finding = (read: string, write: string, advice: string) => ({
  marks: [read, write].map((text) => expect.stringContaining(text)),
  advice: expect.stringContaining(advice),
});

it.concurrent('blames the read of a deleted row, and shows no other read', async () => {
  const { findings, said } = await raced(RACES.orphan);
  expect(findings, said).toMatchObject([
    finding('SELECT id FROM books', 'DELETE FROM books', 'changed no row'),
    finding('SELECT id FROM books', 'INSERT INTO reviews', 'deleted the row'),
  ]);
  expect(findings.flatMap(({ shown }) => shown)).not.toContain('SELECT books FROM branches');
});

it.concurrent.each<[keyof typeof RACES, ...object[]]>([
  ['quota', finding('SELECT sum(weeks)', 'INSERT INTO loans', 'counted or summed')],
  ['snapshot', finding('SELECT books FROM branches', 'INSERT INTO loans', 'READ COMMITTED')],
  ['duplicate', finding('FROM cards', 'INSERT INTO cards', 'Add a unique index')],
  ['letter', finding('FROM members', 'UPDATE members', 'conditional UPDATE')],
  ['cache', finding('SELECT fee', 'SET', 'The cache was filled')],
  [
    'wholeRow',
    {
      ...finding('SELECT requests', 'SET is_reserved', 'Write only the columns'),
      differs: ['books.requests'],
    },
  ],
  [
    'twoMistakes',
    finding('SELECT visits', 'UPDATE branches', 'FOR UPDATE'),
    finding('SELECT debt', 'UPDATE members', 'FOR UPDATE'),
  ],
  ['parallel', finding('SELECT debt', 'UPDATE members', 'FOR UPDATE')],
  ['secondWrite', finding('SELECT debt', 'SET debt', 'FOR UPDATE')],
  ['lastShelf', { marks: [], advice: '', differs: ['inventories'] }],
])('names the cause in the race "%s", as far as it is known', async (name, ...expected) => {
  const { code, findings, said } = await raced(RACES[name]);
  expect({ code, findings }, said).toMatchObject({ code: 1, findings: expected });
});
