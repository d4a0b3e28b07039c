import { expect, it } from 'vitest';
import type { KeyChange, TableChanges, TableRow } from '../../../../model/table-changes.ts';
import { countInWords, miscountOf } from '../../../../model/work-count.ts';
import { namedTablesAmong } from '../account/counted-tables.ts';
import { verdictOn } from './count-verdict.ts';
import { type Count, countWork } from './count-work.ts';
import { type Batch, type Gauge, gaugesIn, lateGaugesIn } from './gauges.ts';
import { countedWorkOf } from './measures.ts';
import { type Quantities, quantitiesOf } from './quantities.ts';
import { type ShortfallEvidence, shortfallOf } from './shortfall.ts';
import { type WorkEvidence, workGaugesAmong } from './work-gauges.ts';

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
  { request: 'order', accepted: 1, before: after(0), after: after(1), atReply: after(1) },
  { request: 'order', accepted: 3, before: after(1), after: after(4), atReply: after(4) },
];
const NO_EVIDENCE: WorkEvidence = {
  writes: [],
  isWrittenByWorker: () => false,
  hasJobs: false,
  ignored: [],
  named: undefined,
};
const workOf = (after: (count: number) => Quantities, evidence: Partial<WorkEvidence> = {}) =>
  workGaugesAmong(gaugesIn(batchesOf(after)), { ...NO_EVIDENCE, ...evidence });
const namesOf = (...[after, evidence]: Parameters<typeof workOf>): string[] => [
  ...new Set(workOf(after, evidence).map(({ name }) => name)),
];

/** The reading has no rows to tie, so each gauge is judged as a total. */
const totalsOf = (gauges: Gauge[], after: Quantities, sent: number, confirmed = sent): Count => {
  const requests = Array.from({ length: sent }, (_, number) => ({
    name: 'order',
    instance: 'c1',
    number,
    from: number,
    ...(number < confirmed && { confirmedAt: number + 1 }),
  }));
  return countWork(
    gauges,
    { requests, before: new Map(), after, tables: [], looks: [], now: NOW, unwritingOf: () => 0 },
    { workAmong: (all) => workGaugesAmong(all, NO_EVIDENCE), isNamed: false },
  );
};
const storedWorkOf = ({ work, reading }: Count) => countedWorkOf(work, reading.requests);

const countOf = (
  usual: (count: number) => Quantities,
  after: Quantities,
  sent: number,
  confirmed: number,
) => storedWorkOf(totalsOf(workOf(usual), after, sent, confirmed));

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
  const data = (count: number) => dataOf([table('log', rows(count, { level: 'info' }))]);
  expect(namesOf(data, { ignored: ['table:log'] })).toEqual([]);
  expect(namesOf(data, { ignored: ['column:log.level'] })).toEqual(['rows of log']);
});

it.for([
  [{ verb: 'INSERT' }, false],
  [{ verb: 'UPDATE', sets: ['paid_at'] }, false],
  [{ verb: 'UPDATE', sets: ['source'] }, true],
  [{ verb: 'UPDATE' }, true],
  [{ verb: 'INSERT', updatesOnConflict: true }, true],
] as const)('beside the query %j, counts the state of a column: %s', ([traits, isCounted]) => {
  const data = (count: number) => dataOf([table('orders', rows(count, { source: 'cache' }))]);
  const writes = [{ use: 'write', writes: ['orders'], ...traits } as const];
  expect(namesOf(data, { writes }).includes('orders.source')).toBe(isCounted);
});

it('takes no count of attempts for repeated work', () => {
  const outbox = (count: number, tries = '1') => dataOf([table('outbox', rows(count, { tries }))]);
  expect(miscountOf(countOf(outbox, outbox(50, '2'), 50, 50))).toBeUndefined();
});

it('calls a sum that is behind no lost work if every row is there', () => {
  const data = (count: number, views = count) =>
    dataOf([
      table('posts', rows(count, {})),
      table('site', rows(1, { views: `${views}` }), rows(1, { views: '0' })),
    ]);
  const work = countOf(data, data(50, 41), 50, 50);
  expect([miscountOf(work), work.tables]).toEqual(['sum-differs', ['posts']]);
});

it('counts the rows of a job that was slower than the first requests', () => {
  const after = dataOf([table('receipts', rows(69, {})), table('beats', rows(9, {}))]);
  const late = lateGaugesIn(after, [], { request: 'order', inAll: 77, inStream: 69 });
  const work = storedWorkOf(totalsOf(late, after, 69));
  expect(countInWords(work)).toBe('69 confirmed, 61 stored (rows of receipts)');
});

const shop = (orders: number, receipts: number, keys: KeyChange[] = []) =>
  dataOf([table('orders', rows(orders, {})), table('receipts', rows(receipts, {}))], keys);

it.for([
  [undefined, 40, undefined],
  [['orders'], 40, undefined],
  [['receipts'], 40, 'count'],
  [['receipts'], 51, 'count'],
  [['receipts'], 50, undefined],
] as const)('with --count %j and %i of 50 receipts, breaks: %s', ([named, receipts, source]) => {
  const gauges = workOf((count) => shop(count, count), { named });
  const count = totalsOf(gauges, shop(50, receipts), 50);
  const facts = { shortfall: undefined, overlapping: 0, retried: 0, named, delivery: undefined };
  expect(verdictOn(count, facts).brokenPromise?.source).toBe(source);
});

it('finds a named table without its schema, and suggests one for a typo', () => {
  const tables = ['billing.invoices', 'orders'];
  expect(namedTablesAmong(['Invoices', 'public.orders'], tables)).toEqual(tables);
  expect(() => namedTablesAmong(['order'], tables)).toThrow(
    expect.objectContaining({ hint: 'The nearest name is orders.' }),
  );
});

const failedJobs: KeyChange = { key: 'failed', after: { value: JSON.stringify(rows(20, {})) } };
const withCart = (count: number, items = count) => shop(count, count, [counter('cart', items)]);
const BY_WORKER = { isWrittenByWorker: () => true };

it.for<[string, Quantities, Partial<ShortfallEvidence>, string | undefined]>([
  ['all is stored', withCart(50), {}, undefined],
  ['the orders are there', shop(50, 30), { unwritten: 20 }, 'not-done'],
  ['a queue has the jobs', shop(30, 30, [failedJobs]), { unwritten: 20 }, 'not-done'],
  ['the server never got them', withCart(30), { unwritten: 20 }, 'dropped'],
  ['it may have forgotten them', withCart(30), {}, 'missing'],
  ['they may have been in flight', withCart(48), { unwritten: 20 }, 'missing'],
  ['a server is unread', withCart(30), { unwritten: 20, seesAllData: false }, 'missing'],
  ['the work may be in keys', withCart(30, 50), { unwritten: 20 }, 'missing'],
  ['a worker gave them up', withCart(30, 50), { losesNothing: true, ...BY_WORKER }, 'dropped'],
  ['a worker may never have got them', withCart(30, 50), BY_WORKER, 'missing'],
])('judges 50 confirmed requests if %s', ([, after, evidence, shortfall]) => {
  const usual = { seesAllData: true, losesNothing: false, unwritten: 0, instances: 2 };
  expect(
    shortfallOf({
      ...totalsOf(gaugesIn(batchesOf(withCart)), after, 50),
      isWrittenByWorker: () => false,
      ...usual,
      ...evidence,
    }),
  ).toBe(shortfall);
});

it('keeps the words of a key without a colon in its name', () => {
  const results = (count: number) =>
    dataOf(
      [],
      Array.from({ length: count }, (_, id) => counter(`task-result-${id}f3a9c07e1b2`, 0)),
    );
  expect(namesOf(results)).toEqual(['key:task-result-*']);
});
