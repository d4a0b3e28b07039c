import { expect, it } from 'vitest';
import type { TableChanges, TableRow } from '../../../../../model/table-changes.ts';
import { accountInWords, countInWords, miscountOf } from '../../../../../model/work-count.ts';
import type { SentRequest } from '../../../play/stream/request-stream.ts';
import { countWork } from '../count-work.ts';
import type { Gauge } from '../gauges.ts';
import { countedWorkOf } from '../measures.ts';
import { quantitiesOf } from '../quantities.ts';
import { workGaugesAmong } from '../work-gauges.ts';
import { countPieces } from './count-pieces.ts';
import { ledgersOf } from './ledgers.ts';
import { RowLog } from './row-log.ts';

const NOW = Date.UTC(2030, 0, 2);
const CALM = 4;

/** The rows that one request leaves, by their table. Each row gets an id from its table's sequence. */
type Rows = Record<string, TableRow[]>;

interface Request {
  readonly leaves?: (id: string) => Rows;
  readonly fails?: true;
  readonly retriedJob?: string;
}

interface Service {
  readonly usual: (id: string) => Rows;
  /** The tables whose rows come after the reply. */
  readonly late?: string[];
  readonly references?: Record<string, TableChanges['references']>;
  /** A sum that each usual request moves by 1, as it is in the end. */
  readonly balance?: number;
  readonly unwriting?: number;
}

/** Plays some calm requests and then these, with a look at the data after each confirmed one. */
const countOf = (service: Service, stream: Request[]) => {
  const { usual, late = [], references = {}, balance, unwriting = 0 } = service;
  const stored: Rows = {};
  const changes = (): TableChanges[] =>
    Object.entries(stored).map(([table, added]) => ({
      table,
      key: ['id'],
      references: references[table] ?? {},
      added,
      removed: [],
    }));
  const log = new RowLog();
  const sent: SentRequest[] = [];
  let before = quantitiesOf([], [], NOW);
  [...Array<Request>(CALM).fill({}), ...stream].forEach((request, index) => {
    const from = 10 * (index + 1);
    if (index === CALM) before = quantitiesOf(changes(), [], NOW);
    const id = `${(stored['orders']?.length ?? 0) + 1}`;
    for (const [table, rows] of Object.entries((request.leaves ?? usual)(id))) {
      const known = stored[table] ?? [];
      stored[table] = [
        ...known,
        ...rows.map((row, at) => ({ id: `${known.length + at + 1}`, ...row })),
      ];
    }
    if (!request.fails) log.see(changes(), { began: from + 2, ended: from + 3 });
    const { retriedJob } = request;
    const listed = {
      name: 'POST /orders',
      instance: 'c1',
      number: index - CALM + 1,
      from,
      retriedJob,
    };
    if (index >= CALM) sent.push({ ...listed, ...(!request.fails && { confirmedAt: from + 1 }) });
  });

  const gauge = { step: 1, requests: ['POST /orders'] };
  const gauges = Object.keys(usual('1')).map((table): Gauge => {
    const isPrompt = !late.includes(table);
    return { ...gauge, id: table, name: `rows of ${table}`, kind: 'rows', table, isPrompt };
  });
  const sum = { name: 'wallets.cents', kind: 'sum', table: 'wallets' } as const;
  const after = new Map(quantitiesOf(changes(), [], NOW));
  if (balance !== undefined) {
    gauges.push({ ...gauge, ...sum, id: 'balance' });
    after.set('balance', { ...sum, amount: balance });
  }
  const tables = log.see(changes(), { began: 1e6, ended: 1e6 + 1 });
  const evidence = { writes: [], isWrittenByWorker: () => false, hasJobs: true, ignored: [] };
  const { work } = countWork(
    gauges,
    {
      requests: sent,
      before,
      after,
      tables,
      looks: log.looks,
      now: NOW,
      unwritingOf: () => unwriting,
    },
    { workAmong: (all) => workGaugesAmong(all, { ...evidence, named: undefined }), isNamed: false },
  );
  return countedWorkOf(work, sent);
};

const OK: Request = {};
const FAILED: Request = { fails: true, leaves: () => ({}) };
const invoiced = (count: number) => (id: string) => ({
  orders: [{}],
  invoices: Array<TableRow>(count).fill({ order_id: id }),
});
const BILLING: Service = {
  usual: invoiced(1),
  late: ['invoices'],
  references: { invoices: { order_id: 'orders' } },
};

it('finds a second invoice that the failed requests hide in the total, and shows its request', () => {
  const work = countOf(BILLING, [OK, FAILED, FAILED, { leaves: invoiced(2) }, OK]);
  expect(miscountOf(work)).toBe('repeated');
  expect(countInWords(work)).toContain('4 stored, 1 of them repeated (rows of invoices)');
  expect(work.example && accountInWords(work.example)).toBe(
    'request 4 to c1 (POST /orders) was confirmed, and has 1 row of orders and 2 rows of invoices instead of 1',
  );
});

it('finds a missing invoice although that of a failed request makes up the total', () => {
  const work = countOf(BILLING, [{ leaves: invoiced(0) }, OK, { fails: true }, OK]);
  expect(work.measures[0]).toMatchObject({ name: 'rows of invoices', stored: 3, missing: 1 });
  expect(work.example).toMatchObject({ number: 1 });
});

it('lets a failed request owe nothing, but not have a row twice', () => {
  const failed = (count: number): Request => ({ fails: true, leaves: invoiced(count) });
  expect(miscountOf(countOf(BILLING, [OK, failed(0), failed(0), OK]))).toBeUndefined();
  expect(miscountOf(countOf(BILLING, [OK, failed(2), OK]))).toBe('repeated');
});

it('finds a second order, unless it may be the late write of an earlier failed request', () => {
  const shop = { usual: () => ({ orders: [{}] }) };
  const twice = { leaves: () => ({ orders: [{}, {}] }) };
  expect(miscountOf(countOf(shop, [twice, FAILED, OK]))).toBe('repeated');
  expect(miscountOf(countOf(shop, [FAILED, twice, OK]))).toBeUndefined();
});

it('gives each request a row, although an earlier one could have taken the complete piece', () => {
  const piece = (seenAt: number, invoices: number) => ({
    piece: new Map(),
    seenAt,
    quantities: new Map([
      ['orders', { amount: 1 }],
      ['invoices', { amount: invoices }],
    ]),
  });
  const gauges = ['orders', 'invoices'].map((id) => ({
    id,
    step: 1,
    requests: ['POST'],
    isPrompt: true,
  }));
  const ledger = {
    first: gauges[0],
    gauges,
    loose: new Set(),
    entries: [piece(5, 0), piece(20, 1)],
  };
  const requests = [
    { name: 'POST', from: 1, confirmedAt: 15 },
    { name: 'POST', from: 10, confirmedAt: 16 },
  ];
  const facts = { requests, looks: [{ began: 19, ended: 20 }], work: gauges, now: NOW };
  expect(countPieces(ledger as never, facts as never)).toMatchObject([
    { missing: 0 },
    { missing: 1 },
  ]);
});

it('accepts an order that the service stores long after its reply', () => {
  const shop = { usual: () => ({ orders: [{}] }) };
  const keptAside = { leaves: () => ({}) };
  const withBoth = { leaves: () => ({ orders: [{}, {}] }) };
  expect(miscountOf(countOf(shop, [keptAside, OK, withBoth]))).toBeUndefined();
  expect(countOf(shop, [OK, keptAside, OK]).example).toMatchObject({ number: 2 });
});

it.for([
  [['timeout', 'timeout', null], undefined],
  [[null, 'timeout', null], undefined],
  [[null, null], 'repeated'],
] as const)('judges the logged attempts with the errors %j as %s', ([errors, miscount]) => {
  const tried = (all: readonly (string | null)[]) => (id: string) => ({
    orders: [{}],
    attempts: all.map((error) => ({ event: id, error })),
  });
  const work = countOf({ usual: tried([null]), late: ['attempts'] }, [
    OK,
    { leaves: tried(errors) },
  ]);
  expect(miscountOf(work)).toBe(miscount);
});

it('finds a repeat although all rows of the sample were made in the same second', () => {
  const at = (time: string, count: number) => (id: string) => ({
    orders: [{}],
    invoices: Array<TableRow>(count).fill({ order_id: id, made: `2030-01-02 ${time}` }),
  });
  const work = countOf({ ...BILLING, usual: at('00:00:00', 1) }, [{ leaves: at('00:00:07', 2) }]);
  expect(miscountOf(work)).toBe('repeated');
});

it('takes two sequences that agree by chance for no proof that a row is missing', () => {
  let number = 0;
  const usual = () => ({ orders: [{}], invoices: [{ number: `${++number}` }] });
  const orderOnly = { fails: true, leaves: () => ({ orders: [{}] }) } as const;
  expect(miscountOf(countOf({ usual }, [OK, orderOnly, OK, OK]))).toBeUndefined();
});

it('misses no row if two sequences that agree by chance are one step apart', () => {
  let events = 0;
  // The first request also logs a login, so each later event has the id of the next order.
  const usual = (id: string) => ({
    events: events++ === 0 ? [{}, {}] : [{}],
    orders: [{ number: id }],
  });
  const work = countOf({ usual }, [OK, OK, OK]);
  expect(work.measures).toMatchObject([{ stored: 3 }, { stored: 3 }]);
  expect(miscountOf(work)).toBeUndefined();
});

const keyed = (count: number) => (id: string) => ({
  orders: [{ key: `key-90000${id}` }],
  visits: Array<TableRow>(count).fill({ key: `key-90000${id}` }),
});

it('misses no row if a sequence skips, and so stops agreeing with a gapless number', () => {
  const numbered = (skipped: number) => (id: string) => ({
    orders: [{ id: `${Number(id) + skipped}` }],
    invoices: [{ number: id }],
  });
  const afterFailover = { leaves: numbered(32) };
  const work = countOf({ usual: numbered(0) }, [OK, afterFailover, afterFailover]);
  expect(work.measures).toMatchObject([{ stored: 3 }, { stored: 3 }]);
  expect(miscountOf(work)).toBeUndefined();
});

it('ties rows by a token, and lets each try of a retried request be logged', () => {
  const twice = { leaves: keyed(2) };
  expect(countOf({ usual: keyed(1) }, [FAILED, twice]).example).toMatchObject({ number: 2 });
  const retry = { ...twice, retriedJob: '900005' };
  expect(miscountOf(countOf({ usual: keyed(1) }, [FAILED, retry]))).toBeUndefined();
});

it('judges a state only where no row of a job shows the work', () => {
  const withState = (state: string, rest: (id: string) => Rows) => (id: string) => ({
    ...rest(id),
    orders: [{ state }],
  });
  const stream = (rest: (id: string) => Rows) => [OK, { leaves: withState('new', rest) }];
  const none = () => ({});
  const work = countOf({ usual: withState('sent', none) }, stream(none));
  expect(work.example && accountInWords(work.example)).toContain('unusual value of orders.state');
  const billing = { ...BILLING, usual: withState('sent', invoiced(1)) };
  expect(miscountOf(countOf(billing, stream(invoiced(1))))).toBeUndefined();
});

it.for([
  [2, 'sum-differs'],
  [1, undefined],
] as const)(
  'judges a sum of 3 for 2 orders if %i of 2 failed requests wrote nothing',
  ([unwriting, miscount]) => {
    const shop = { usual: () => ({ orders: [{}] }), balance: 3, unwriting };
    expect(miscountOf(countOf(shop, [OK, FAILED, FAILED, OK]))).toBe(miscount);
  },
);

it.each([2, 5])('expects of %i requests with one table only what each of them leaves', (count) => {
  const requests = Array.from({ length: count }, (_, at) => `POST /${at}`);
  const added = requests
    .flatMap((_, at) => Array<string>(CALM).fill(at === 0 ? 'created' : 'paid'))
    .map((event, at) => ({ id: `${at + 1}`, event, state: 'sent' }));
  const mails = added.map(({ id }) => ({ id, event_id: id }));
  const changes = [
    { table: 'events', references: {}, added },
    { table: 'mails', references: { event_id: 'events' }, added: mails },
  ].map((table) => ({ ...table, key: ['id'], removed: [] }));
  const rows = { id: 'events', name: 'rows', kind: 'rows', table: 'events', step: 1 } as const;
  const [ledger] = ledgersOf({
    tables: new RowLog().see(changes, { began: 1, ended: 2 }),
    gauges: [{ ...rows, requests }],
    earlierOf: () => added.length,
    now: NOW,
  });
  expect(ledger?.gauges.map(({ id }) => id)).toEqual([
    'events',
    'events.event set',
    'events.state set',
    'events.state = sent',
    'mails',
    'mails.event_id set',
  ]);
});

it('gives each request its share of a table that they fill unevenly', () => {
  const kinds = { orders: 2, payments: 3 };
  const rowsOf = (table: string) =>
    Array.from({ length: CALM }, (_, at) => ({ id: `${at + 1}`, ref: `${table}-ref-${at}` }));
  const events = Object.entries(kinds)
    .flatMap(([table, count]) => rowsOf(table).flatMap((row) => Array<TableRow>(count).fill(row)))
    .map((row, at) => ({ ...row, id: `${at + 1}` }));
  const changes = Object.keys(kinds)
    .map((table) => ({ table, added: rowsOf(table) as TableRow[] }))
    .concat({ table: 'events', added: events })
    .map((table) => ({ ...table, key: ['id'], references: {}, removed: [] }));
  const gauges = Object.keys(kinds).map(
    (table): Gauge => ({ id: table, name: table, kind: 'rows', table, step: 1, requests: [table] }),
  );
  const tables = new RowLog().see(changes, { began: 1, ended: 2 });
  const sharesWith = (known: Gauge[]) =>
    ledgersOf({ tables, gauges: known, earlierOf: () => CALM, now: NOW })
      .flatMap((ledger) => ledger.gauges)
      .filter(({ id }) => id === 'events');

  const shares = sharesWith(gauges);
  expect(shares).toMatchObject([
    { requests: ['orders'], step: 2, isShare: true },
    { requests: ['payments'], step: 3, isShare: true },
  ]);
  // The next failover of a chain begins with the gauges of this one.
  expect(sharesWith([...gauges, ...shares])).toEqual(shares);
});
