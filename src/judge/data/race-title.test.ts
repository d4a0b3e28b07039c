import { expect, it } from 'vitest';
import type { Difference } from '../../model/stored/difference.ts';
import { harmsOnlyTimestamps } from './harm.ts';
import { titleOfRace } from './race-title.ts';

const harmTo = (inTurn: string, ...names: string[]): Difference => ({
  rows: [
    { what: 'replies', inTurn, atOnce: '200, 200' },
    ...names.map((what) => ({ what, inTurn: 'changed', atOnce: 'unchanged' })),
  ],
  order: [],
  ignorable: [],
  traits: { timestamps: ['books.touched'] },
});

it.each([
  ['lend succeeds twice', harmTo('200, 409'), false],
  ['lend succeeds twice', harmTo('200, 200 (refused)', 'books.touched'), false],
  ['books.fee gets a wrong value', harmTo('200, 200', 'books.touched', 'books.fee'), false],
  ['books.touched gets a wrong value', harmTo('200, 200', 'books.touched'), true],
])('says "%s"', (title, difference, isOnlyTimestamp) => {
  expect(titleOfRace(difference, { ofRival: [], names: ['lend', 'lend'] }).title).toBe(title);
  expect(harmsOnlyTimestamps(difference)).toBe(isOnlyTimestamp);
});
