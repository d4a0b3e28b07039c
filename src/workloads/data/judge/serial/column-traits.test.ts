import { expect, it } from 'vitest';
import type { Side } from '../../../../model/app-request.ts';
import { callOf } from '../../learn/facts/observations.fixture.ts';
import { Samples } from './samples.ts';
import { answerOn } from './serial-answer.ts';

const NOW = Date.UTC(2030, 0, 1);
const DAY = 86_400_000;
const START = {
  id: 1,
  points: 40,
  name: 'a',
  seen: NOW - DAY,
  paid: NOW + DAY,
  deleted: null as number | null,
};
type Row = typeof START;
type Change = (row: Row) => Partial<Row>;

const REQUESTS = ['one', 'other'].map((name) => ({ name, http: { method: 'POST', path: '/' } }));
const asTexts = (row: Row) =>
  Object.fromEntries(Object.entries(row).map(([name, value]) => [name, value?.toString() ?? null]));

/** The first request saves the whole row that it has read, and so undoes the second. */
const traitsOf = (first: Change, second: Change, showValues = false) => {
  const options = { requests: REQUESTS, ...(showValues && { showValues }) };
  const samples = new Samples(options, { data: 'overwritten', ofBackground: [] }, () => NOW);
  const observe = (sides: Side[], effective = sides) => {
    const row = { ...START };
    for (const side of effective) Object.assign(row, (side === 1 ? first : second)(row));
    const change = {
      table: 'users',
      key: ['id'],
      added: [asTexts(row)],
      removed: [asTexts(START)],
    };
    return { calls: sides.map((side) => callOf(side)), changes: [change] };
  };
  for (const side of [1, 2, 1, 2] as const) {
    const both = observe([side, side === 1 ? 2 : 1]);
    samples.add({ pair: [0, 1], calls: both.calls }, [observe([side]), both]);
  }
  const reference = samples.referenceOf([0, 1]);
  const trial = reference.resultOf(observe([1, 2], [1]));
  return answerOn({ trial, reference, requests: REQUESTS, options, fault: 'race', queues: [] })
    .difference?.traits;
};

const add =
  (amount: number): Change =>
  ({ points }) => ({ points: points + amount });
const rename: Change = () => ({ name: 'b' });

it.each([
  [1, 1, false, '+ 1'],
  [-17, -17, false, '- ?'],
  [0.25, 0.25, true, '+ 0.25'],
  [5, -5, true, '+ ?'],
])('knows a counter with the steps %d and %d', (one, other, showsValues, change) => {
  expect(traitsOf(add(one), add(other), showsValues)?.counters).toEqual([
    { what: 'users.points', change },
  ]);
});

it('does not take a number that doubles for a counter', () => {
  const double: Change = ({ points }) => ({ points: 2 * points });
  expect(traitsOf(double, double)).toMatchObject({
    counters: [],
    writtenBack: [],
    contested: ['users.points'],
  });
});

it('knows a column that was only written back', () => {
  expect(traitsOf(rename, add(1))).toMatchObject({
    counters: [],
    writtenBack: ['users.points'],
    contested: [],
  });
});

it.each<[string, Change, string[]]>([
  ['moves with the clock', () => ({ seen: NOW + 1 }), ['users.seen']],
  ['was absent', () => ({ deleted: NOW + 1 }), []],
  ['is extended', ({ paid }) => ({ paid: paid + 30 * DAY }), []],
])('tells whether a time that %s is a timestamp', (_, change, timestamps) => {
  expect(traitsOf(rename, change)?.timestamps).toEqual(timestamps);
});
