/** The verdict on a race, from six repeats of a serial order and the result of one trial. */

import { createHash } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import type { DataFault } from '../../../../model/data.ts';
import type { KeyChange, TableChanges, TableRow } from '../../../../model/table-changes.ts';
import { callOf } from '../../learn/facts/observations.fixture.ts';
import type { KeyRules } from '../../service/rows/compared-data.ts';
import type { Observation } from '../../service/rows/observation.ts';
import { Samples } from './samples.ts';
import { answerOn } from './serial-answer.ts';

type Values = Record<string, string | number | null>;
/** Gets a number that is new in each repeat. */
type Playing = (fresh: number) => Partial<Observation>;

const NOW = Date.UTC(2030, 0, 1);
const REQUEST = { name: 'buy', http: { method: 'POST', path: '/' } };
const BOTH = [callOf(1), callOf(2)];
const ONE_REFUSED = [callOf(1), callOf(2, 'refused')];

const token = (fresh: number): string => createHash('md5').update(`${fresh}`).digest('hex');
const rowOf = (values: Values): TableRow =>
  Object.fromEntries(
    Object.entries(values).map(([name, value]) => [name, value?.toString() ?? null]),
  );
const inserted = (table: string, ...rows: Values[]): TableChanges => ({
  table,
  key: ['id'],
  added: rows.map(rowOf),
  removed: [],
});
const updated = (table: string, old: Values, values: Values): TableChanges => ({
  ...inserted(table, { id: 1, ...old, ...values }),
  removed: [rowOf({ id: 1, ...old })],
});

const verdictOn = (
  inTurn: Playing,
  atOnce: Playing,
  {
    data = 'overwritten' as KeyRules['data'],
    ofBackground = [] as string[],
    ignoredData = [] as string[],
    fault = 'race' as DataFault,
    keysAtStake = [] as string[],
  } = {},
): string => {
  const options = { requests: [REQUEST], ignoredData };
  const samples = new Samples(options, { data, ofBackground }, () => NOW);
  const observe = (playing: Playing, fresh: number) => ({
    calls: BOTH,
    changes: [],
    ...playing(fresh),
  });
  for (const fresh of [10, 20, 30, 40, 50, 60]) {
    samples.add({ pair: [0, 0], calls: BOTH }, [observe(inTurn, fresh)]);
  }
  const reference = samples.referenceOf([0, 0]);
  const trial = reference.resultOf(observe(atOnce, 70));
  const requests = [REQUEST, REQUEST];
  const { result, harm, warnings } = answerOn({
    trial,
    reference,
    requests,
    options,
    fault,
    keysAtStake,
    queues: [],
  });
  return harm ? `bug in ${harm}` : (warnings?.map(({ text }) => text).join('\n') ?? result);
};

describe('a value that varies', () => {
  it('must not be given twice', () => {
    const invoices =
      (step: number): Playing =>
      (id) => ({
        changes: [
          inserted(
            'invoices',
            { id, number: 'N2' },
            { id: id + 1, number: `N${step ? id + step : 2}` },
          ),
        ],
      });
    expect(verdictOn(invoices(1), invoices(2))).toBe('holds');
    expect(verdictOn(invoices(1), invoices(0))).toBe('bug in invoices.number');
  });

  it('may be given twice if it keeps coming back, like the name of a worker', () => {
    const jobs =
      (second: number): Playing =>
      (id) => ({
        changes: [inserted('jobs', { by: token(id % 3) }, { by: token((id + second) % 3) })],
      });
    expect(verdictOn(jobs(1), jobs(0))).toBe('holds');
  });

  it.each([
    ['c3', /one worker does both/],
    ['c4', /^bug in mails.batch/],
  ])('is judged by who wrote it, if the jobs of c3 and %s share it', (by, verdict) => {
    const write = { shape: 'INSERT mails', table: 'mails', isOfJob: true };
    const mails =
      (second: number): Playing =>
      (id) => ({
        calls: BOTH.map((call, at) => ({ ...call, writes: [{ ...write, by: at ? by : 'c3' }] })),
        changes: [inserted('mails', { batch: token(id) }, { batch: token(id + second) })],
      });
    expect(verdictOn(mails(1), mails(0))).toMatch(verdict);
  });

  it('must stay equal to its copy', () => {
    const codes =
      (offset: number): Playing =>
      (id) => ({
        changes: [
          updated('users', { code: 'old' }, { code: token(id) }),
          inserted('mails', { code: token(id + offset) }),
        ],
      });
    expect(verdictOn(codes(0), codes(1))).toBe('bug in mails.code,users.code');
  });

  it('must point to the same prepared row', () => {
    const order =
      (address: number): Playing =>
      (id) => ({
        prepared: [inserted('addresses', { id, town: 'Bonn' }, { id: id + 1, town: 'Kiel' })],
        changes: [inserted('orders', { id, address_id: id + address })],
      });
    expect(verdictOn(order(1), order(1))).toBe('holds');
    expect(verdictOn(order(1), order(0))).toBe('bug in orders.address_id');
  });

  it('need not follow another sequence that has kept step with it', () => {
    const sale =
      (skipped: number): Playing =>
      (id) => ({
        changes: [
          inserted('orders', { id }),
          inserted('logs', { id: id + skipped }),
          inserted('items', { order_id: id }),
        ],
      });
    expect(verdictOn(sale(0), sale(1))).toBe('holds');
  });

  it('must move by the same amount', () => {
    const debit =
      (cents: number): Playing =>
      (id) => ({ changes: [updated('wallets', { cents: 99 * id }, { cents: 99 * id - cents })] });
    expect(verdictOn(debit(20), debit(20))).toBe('holds');
    expect(verdictOn(debit(20), debit(10))).toBe('bug in wallets.cents');
  });

  it('hides no counter in another row of its column', () => {
    const settings =
      (value: number): Playing =>
      (id) => ({
        changes: [
          updated('settings', { value: 0 }, { value }),
          updated('settings', { id: 2, value: '' }, { value: token(id) }),
        ],
      });
    expect(verdictOn(settings(2), settings(1))).toBe('bug in settings.value');
  });
});

it('compares a constant reference on fresh servers, although a new row has the same id', () => {
  const booking =
    (id: number, room: number): Playing =>
    () => ({
      changes: [inserted('logs', { id }), inserted('bookings', { id, room_id: room })],
    });
  expect(verdictOn(booking(1, 1), booking(2, 1))).toBe('holds');
  expect(verdictOn(booking(1, 1), booking(1, 3))).toBe('bug in bookings.room_id');
});

describe('a request that is refused', () => {
  const redeeming =
    (cents: number, ...more: TableChanges[]): Playing =>
    () => ({
      calls: [callOf(1), callOf(2, 'refused', 'UPDATE wallets', 'INSERT audit')],
      changes: [
        updated('wallets', { cents: 0 }, { cents }),
        inserted('uses', { count: 1 }),
        ...more,
      ],
    });

  it('may add rows, with a warning', () => {
    expect(verdictOn(redeeming(1), redeeming(1, inserted('audit', {})))).toMatch(
      /be refused after.*audit/,
    );
  });

  it.each([1, 5_000])('must not leave a second credit of %i', (cents) => {
    expect(verdictOn(redeeming(cents), redeeming(2 * cents))).toBe('bug in wallets.cents');
  });

  it.each([42, 43])('may waste a number, so that the other gets %i', (number) => {
    const order =
      (last: number, given: number): Playing =>
      () => ({
        calls: ONE_REFUSED,
        changes: [
          updated('counters', { last: 41 }, { last }),
          inserted('orders', { number: `2030-${given}` }),
        ],
      });
    expect(verdictOn(order(42, 42), order(43, number))).toContain('leave a gap');
  });
});

it.each([
  [[2, 1], /another order/],
  [[1, 3], /leave a gap/],
  [[2, 2], /^bug in orders.number/],
])('judges the drawn numbers %j', (numbers, verdict) => {
  const orders =
    (drawn: number[]): Playing =>
    () => ({
      changes: [
        inserted('orders', ...drawn.map((number, at) => ({ number, left: 900 - 100 * at }))),
      ],
    });
  expect(verdictOn(orders([1, 2]), orders(numbers))).toMatch(verdict);
});

it('lets a request pass over a busy row, but not take a wrong or a taken one', () => {
  const claim =
    (id: number, skipped = ['codes'], owner: string | null = null): Playing =>
    () => ({
      calls: BOTH.map((call) => ({ ...call, skipped })),
      changes: [
        updated('codes', { id, text: token(id), owner }, { owner: 'ann' }),
        inserted('mails', { text: token(id) }),
      ],
    });
  expect(verdictOn(claim(1), claim(2))).toContain('the same changes to other rows');
  expect(verdictOn(claim(1), claim(2, ['jobs']))).toMatch(/^bug in codes/);
  expect(verdictOn(claim(1), claim(2, ['codes'], 'bob'))).toMatch(/^bug in codes/);
});

it.each([
  ['INCR', /leave a gap/],
  ['INCRBY', /^bug in key:count/],
])('judges the %s of a refused request', (verb, verdict) => {
  const counted =
    (value: string): Playing =>
    () => ({
      calls: ONE_REFUSED.map((call) => ({ ...call, increments: [{ key: 'count', verb }] })),
      keys: [{ key: 'count', after: { value } }],
    });
  expect(verdictOn(counted('1'), counted('2'), { data: 'all' })).toMatch(verdict);
});

it('compares only the keys under the lock after a fault beside a database', () => {
  const spent =
    (balance: string, hits = '2'): Playing =>
    () => ({
      changes: [inserted('ledger', { amount: 10 }, { amount: 10 })],
      keys: [
        { key: 'wallet:1', before: { value: '100' }, after: { value: balance } },
        { key: 'hits', after: { value: hits } },
      ],
    });
  const pause = { fault: 'pause' as const, keysAtStake: ['wallet:*'] };
  expect(verdictOn(spent('80'), spent('90'), pause)).toContain('difference is in key:wallet:*,');
  expect(verdictOn(spent('80'), spent('80', '3'), pause)).toBe('holds');
});

it('warns of replies that differ, names the field, and quotes no value', () => {
  const tickets =
    (...numbers: number[]): Playing =>
    (id) => ({
      calls: BOTH.map((call, at) => ({
        ...call,
        json: JSON.stringify({ trace: token(id + at), ticket: { number: numbers[at] } }),
      })),
    });
  expect(verdictOn(tickets(42, 43), tickets(42, 43))).toBe('holds');
  expect(verdictOn(tickets(42, 43), tickets(43, 43))).toMatch(
    /^\D+differ in the field ticket\.number\.\D+$/,
  );
});

describe('a key of Redis', () => {
  const keys =
    (...changes: KeyChange[]): Playing =>
    () => ({ keys: changes });
  const price = (value: string, ttl = 60_000) => keys({ key: 'price:1', after: { value, ttl } });

  it.each([
    ['a warning beside a database', {}, /stale cache.*--ignore 'key:price:\{id\}'/],
    ['a bug in the only store', { data: 'all' }, /^bug in key:price:\*$/],
    ['nothing if it is ignored', { data: 'all', ignoredData: ['key:p*e:*'] }, /^holds$/],
    ['nothing in a queue', { data: 'all', ofBackground: ['price:*'] }, /^holds$/],
  ] satisfies [string, Parameters<typeof verdictOn>[2], RegExp][])(
    'with another value is %s',
    (_, setting, verdict) => {
      expect(verdictOn(price('7'), price('5'), setting)).toMatch(verdict);
    },
  );

  it('proves no bug if it may expire during any trial', () => {
    expect(verdictOn(price('7', 900), price('5', 900), { data: 'all' })).toContain('stale cache');
  });

  it('proves a bug, although a key with a longer name is short-lived', () => {
    const withLimit = (value: string) =>
      keys(
        { key: 'price:1', after: { value } },
        { key: 'price:1:reads', after: { value: '1', ttl: 900 } },
      );
    expect(verdictOn(withLimit('7'), withLimit('5'), { data: 'all' })).toBe('bug in key:price:*');
  });

  describe('that only a trial leaves', () => {
    const valuesAdvisedFor = (names: string[], ignoredData: string[] = []) => {
      const stale = keys(...names.map((key) => ({ key, after: { value: '1' } })));
      return verdictOn(keys(), stale, { ignoredData }).match(
        /(?<=--ignore '?)key:[^']+?(?='|\.$)/gm,
      );
    };

    it('gets one warning for each family, which its advice silences alone', () => {
      const names = ['app_cache_9fQk2Lp+Ab', 'app_cache_x/7Zr', 'app_cache_view/home', token(1)];
      const advised = ['key:app_cache_{id}', 'key:app_cache_view/home', 'key:{hex}'];
      expect(valuesAdvisedFor(names)).toEqual(advised);
      for (const value of advised) {
        expect(valuesAdvisedFor(names, [value])).toEqual(advised.filter((one) => one !== value));
      }
    });

    it('shares its warning with many other keys that have no id', () => {
      const names = ['tea', 'rum', 'gin', 'ale'].map((slug) => `drink:${slug}`);
      expect(valuesAdvisedFor(names)).toEqual([names.map((name) => `key:${name}`).join()]);
    });
  });

  it('is silenced by its advice, even if its id looks like a word', () => {
    const invite =
      (value: string): Playing =>
      (id) => ({ keys: [{ key: `invite:${'stuvwxyz'[id / 10]}op`, after: { value } }] });
    expect(verdictOn(invite('1'), invite('2'))).toContain("--ignore 'key:invite:{id}'");
    expect(verdictOn(invite('1'), invite('2'), { ignoredData: ['key:invite:{id}'] })).toBe('holds');
  });

  it('may be missing from a cache', () => {
    expect(verdictOn(price('7'), keys())).toBe('holds');
  });

  it('must not come back, whatever token is in its name', () => {
    const logout: Playing = (id) => ({
      keys: [{ key: `session:${token(id)}`, before: { value: 'ann' } }],
    });
    expect(verdictOn(logout, logout)).toBe('holds');
    expect(verdictOn(logout, keys())).toContain('is in key:session:*.');
  });
});
