/** What the facts say about a time must depend neither on the second nor on the age of the data. */

import { expect, it } from 'vitest';
import type { Exchange } from '../../../../history/traffic.ts';
import type { TableRow } from '../../../../model/table-changes.ts';
import { fieldsUpdatedBy } from '../../judge/serial/updated-fields.ts';
import { agreementOf, differingFacts, listOfFacts } from '../../learn/facts/facts.ts';
import { callOf } from '../../learn/facts/observations.fixture.ts';
import { rowChangesOf } from '../../learn/facts/row-changes.ts';
import { subjectOf } from './subject.ts';

const START = Date.UTC(2030, 0, 1, 0, 0, 30);
const DAY = 86_400_000;
const AGES = [3_000, 20_000, 59_000, 61_000, 125_000, DAY];
const WRITE = { traits: { verb: 'UPDATE', use: 'write', target: 'topics' } } as Exchange;

const precise = (at: number): string => new Date(at + 7).toISOString();
const inSeconds = (at: number): string => precise(at).replace(/\.\d+/, '');
const inMinutes = (at: number): string => precise(at).replace(/\d\d\.\d+/, '00');

/** Gives the old and the new values of a row that a request changes at this time. */
type Update = (at: number) => readonly [TableRow, TableRow];

const playing = (update: Update, at: number) => {
  const [old, values] = update(at);
  const removed = [{ id: '1', ...old }];
  const added = [{ id: '1', ...old, ...values }];
  return {
    endedAt: at + 50,
    changes: rowChangesOf([{ table: 'topics', key: ['id'], removed, added }]),
  };
};

/** The test has lasted for `elapsed` when it compares a trial with two samples from its start. */
const compared = (inTurn: Update, { atOnce = inTurn, elapsed = 5_000, start = START } = {}) => {
  const sample = playing(inTurn, start + 100);
  const now = { from: start, to: start + elapsed };
  const { factsOf, renewed } = agreementOf([[sample, playing(inTurn, start + 1_300)]], now);
  const facts = factsOf(sample, now);
  const updated = fieldsUpdatedBy(1, [{ ...facts, calls: [callOf(1)] }]);
  const trial = factsOf(playing(atOnce, now.to - 100), now);
  return {
    subject: subjectOf({ write: WRITE, harm: [], updated }),
    differs: listOfFacts(differingFacts(facts, trial)).length > 0,
    renewed: renewed.map(({ column }) => column),
  };
};

const distinct = <T>(items: readonly T[]): T[] => [
  ...new Map(items.map((item) => [JSON.stringify(item), item])).values(),
];
const SECONDS = Array.from({ length: 60 }, (_, second) => START + 1_000 * second);
const ONLY_POSTS = compared(() => [{ posts: '2' }, { posts: '1' }]).subject;

it('treats an expiry in 90 s alike in every second, however old its samples are', () => {
  const hold: Update = (at) => [
    { posts: '2', ends: '2029-01-01 00:00:00' },
    { posts: '1', ends: precise(at + 90_000) },
  ];
  const results = SECONDS.flatMap((start) =>
    [5_000, 45_000].map((elapsed) => compared(hold, { start, elapsed })),
  );
  expect(distinct(results)).toEqual([{ subject: ONLY_POSTS, differs: false, renewed: [] }]);
});

it.each([precise, inSeconds])(
  'tells a copy of an older time from the clock at any age',
  (format) => {
    const results = AGES.map((age) => {
      const copyOf =
        (offset: number): Update =>
        () => [
          { posts: '2', last_post_on: format(START - age) },
          { posts: '1', last_post_on: format(START - age - offset) },
        ];
      return compared(copyOf(2_000), { atOnce: copyOf(4_000) });
    });
    expect(distinct(results)).toEqual([{ subject: ONLY_POSTS, differs: true, renewed: [] }]);
  },
);

it('sees a lost renewal of a time in whole seconds at any age', () => {
  const results = AGES.map((age) => {
    const old = { posts: '2', updated_on: inSeconds(START - age) };
    const renew: Update = (at) => [old, { posts: '1', updated_on: inSeconds(at) }];
    return compared(renew, { atOnce: () => [old, { posts: '1' }] }).differs;
  });
  expect(distinct(results)).toEqual([true]);
});

it.each([precise, inSeconds, inMinutes])('takes the present time for no difference', (format) => {
  const pay: Update = (at) => [{ paid_at: null }, { paid_at: format(at) }];
  const results = SECONDS.map((start) => compared(pay, { start, elapsed: 70_000 }).differs);
  expect(distinct(results)).toEqual([false]);
});

it('lets a deadline name a finding, and a first time if nothing else does', () => {
  const subjectWith = (old: TableRow, values: TableRow) => compared(() => [old, values]).subject;
  const extended = subjectWith({ ends: precise(START + DAY) }, { ends: precise(START + 31 * DAY) });
  expect(extended).toBe(subjectWith({ ends: 'a' }, { ends: 'b' }));
  expect(subjectWith({ ends: null }, { ends: precise(START) })).toBe(extended);
  expect(
    subjectWith({ ends: precise(START - DAY) }, { ends: precise(START - 2 * DAY) }),
  ).toBeUndefined();
});
