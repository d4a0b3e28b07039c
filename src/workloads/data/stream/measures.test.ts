import { expect, it } from 'vitest';
import type { KeyChange, TableChanges, TableRow } from '../../../model/table-changes.ts';
import { countInWords, miscountOf } from '../../../model/work-count.ts';
import { type Batch, countedWorkOf, gaugesIn, isIgnored } from './measures.ts';
import { type Quantities, quantitiesOf } from './quantities.ts';

const NOW = Date.UTC(2030, 0, 2);

const table = (name: string, added: TableRow[], removed: TableRow[] = []): TableChanges => ({
  table: name,
  key: ['id'],
  added,
  removed,
});
const rows = (count: number, values: TableRow): TableRow[] =>
  Array.from({ length: count }, (_, id) => ({ id: `${id}`, ...values }));
const counter = (key: string, value: number, ttl?: number): KeyChange => ({
  key,
  after: { value: `${value}`, ...(ttl && { ttl }) },
});
const dataOf = (tables: TableChanges[], keys: KeyChange[] = []) => quantitiesOf(tables, keys, NOW);

/** @param after gives the data after so many requests */
const batchesOf = (after: (count: number) => Quantities): Batch[] => [
  { request: 'order', accepted: 1, before: after(0), after: after(1) },
  { request: 'order', accepted: 3, before: after(1), after: after(4) },
];
const namesOf = (after: (count: number) => Quantities): string[] => [
  ...new Set(gaugesIn(batchesOf(after), false).map(({ name }) => name)),
];

const countOf = (
  usual: (count: number) => Quantities,
  after: Quantities,
  sent: number,
  confirmed: number,
) =>
  countedWorkOf(gaugesIn(batchesOf(usual), true), {
    tally: new Map([['order', { sent, confirmed }]]),
    before: usual(0),
    after,
  });

it('counts the rows in a state, which is all that a worker changes, and shows no value', () => {
  const orders = (billed: number, open = 0) =>
    dataOf([
      table('orders', [...rows(billed, { state: 'billed' }), ...rows(open, { state: 'new' })]),
    ]);
  const work = countOf(orders, orders(136, 64), 200, 200);
  expect(countInWords(work)).toBe(
    '200 confirmed, 136 stored (orders.state), but 200 (rows of orders)',
  );
  expect(JSON.stringify(work)).not.toContain('billed');
  expect(miscountOf(work)).toBe('lost');
});

it.for([
  [94, 'lost'],
  [95, undefined],
  [98, undefined],
  [99, 'repeated'],
] as const)('judges %i steps of a balance after 95 of 98 requests as %s', ([steps, miscount]) => {
  const wallet = (count: number) =>
    dataOf([
      table(
        'wallets',
        rows(1, { euros: `${(100 - 0.3 * count).toFixed(2)}` }),
        rows(1, { euros: '100' }),
      ),
    ]);
  expect(miscountOf(countOf(wallet, wallet(steps), 98, 95))).toBe(miscount);
});

it("leaves out a queue's statistics if the work is in a database", () => {
  const data = (count: number) =>
    dataOf([table('events', rows(count, {}))], [counter('processed', count)]);
  expect(namesOf(data)).toEqual(['rows of events']);
});

it('counts a key if the work is nowhere else, but no rate limit', () => {
  const data = (count: number) =>
    dataOf([], [counter('orders', count), counter('rate:7', count, 60_000)]);
  expect(namesOf(data)).toEqual(['key:orders']);
});

it('takes no time for a measure, even if it moves in even steps', () => {
  const seen = (second: number) => rows(1, { seen: `${NOW / 1_000 + second}` });
  expect(namesOf((count) => dataOf([table('users', seen(count), seen(0))]))).toEqual([]);
});

it('takes no row that a background job adds in each batch for a measure', () => {
  const beats = (count: number) => rows(Math.min(count, 2), {});
  expect(namesOf((count) => dataOf([table('heartbeats', beats(count))]))).toEqual([]);
});

it('leaves out what --ignore names', () => {
  const gauges = gaugesIn(
    batchesOf((count) => dataOf([table('log', rows(count, { level: 'info' }))])),
    false,
  );
  const keptWith = (value: string) =>
    gauges.filter((gauge) => !isIgnored(gauge, [value])).map(({ name }) => name);
  expect(keptWith('table:log')).toEqual([]);
  expect(keptWith('column:log.level')).toEqual(['rows of log']);
});
