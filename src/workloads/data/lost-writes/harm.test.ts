import { expect, it } from 'vitest';
import type { RowChange } from '../facts/row-changes.ts';
import { mismatchOf, type Result } from '../serial/comparison.ts';
import { harmIn, type Loss } from './harm.ts';

const added = (table: string, values = {}): RowChange => ({ table, kind: 'new', id: {}, values });
const changed = (table: string, values = {}): RowChange => ({
  table,
  kind: 'changed',
  id: {},
  values,
});

/** @param tables for each call, the tables that it has written */
const resultOf = (changes: RowChange[], ...tables: string[][]): Result => ({
  changes,
  relations: [],
  calls: tables.map((written) => ({
    side: 1,
    instance: 'c1',
    outcome: 'accepted',
    inShort: '200',
    steps: [],
    reads: [],
    writes: written.map((table) => ({ shape: `WRITE ${table}`, table })),
  })),
});

const NO_LOSS: Loss = { shapes: [], hasForgotten: () => false };

const harmOf = (trial: Result, sample: Result, loss = NO_LOSS) => {
  const mismatch = mismatchOf(trial, [sample], () => 'client');
  if (!mismatch) throw new Error('the two results are equal');
  return harmIn(mismatch, [sample], loss);
};

it('sees a balance that was lowered twice, where a second request changes nothing', () => {
  const trial = resultOf([changed('wallets', { cents: '40' })], ['wallets'], ['wallets']);
  const sample = resultOf([changed('wallets', { cents: '70' })], ['wallets'], []);
  expect(harmOf(trial, sample)).toBe('repeated');
});

it('sees a number that two new rows share', () => {
  const rows = (...numbers: string[]) => numbers.map((number) => added('orders', { number }));
  const calls = [['orders'], ['orders']];
  expect(
    harmOf(resultOf(rows('A-1', 'A-1'), ...calls), resultOf(rows('A-1', 'A-2'), ...calls)),
  ).toBe('number');
});

it('takes a job that has not changed its row for missing work, and not for a surplus', () => {
  const rows = (...states: string[]) => states.map((billed) => added('orders', { billed }));
  const trial = resultOf(rows('false', 'true'), ['orders'], ['orders', 'orders']);
  const sample = resultOf(rows('true', 'true'), ['orders', 'orders'], ['orders', 'orders']);
  expect(harmOf(trial, sample)).toBe('missing');
});

it('sees a number that two rows share, although the job of one of them is lost', () => {
  const order = (number: string, billed: string) => added('orders', { number, billed });
  const trial = resultOf([order('1', 'no'), order('1', 'yes')], ['orders'], ['orders', 'orders']);
  const whole = ['orders', 'orders'];
  const sample = resultOf([order('1', 'yes'), order('2', 'yes')], whole, whole);
  expect(harmOf(trial, sample)).toBe('number');
});

it('takes two counters that a lost job has left equal for missing work', () => {
  const counters = (successes: string) => [
    added('statistics', { name: 'loaded', count: '1' }),
    added('statistics', { name: 'succeeded', count: successes }),
  ];
  const whole = ['statistics', 'statistics'];
  const trial = resultOf(counters('1'), ['statistics'], whole);
  expect(harmOf(trial, resultOf(counters('2'), whole, whole))).toBe('missing');
});

it('takes two rows that still have their placeholder for missing work', () => {
  const rows = (...numbers: string[]) => numbers.map((number) => added('invoices', { number }));
  const whole = ['invoices', 'invoices'];
  const trial = resultOf(rows('0', '0'), ['invoices'], ['invoices']);
  expect(harmOf(trial, resultOf(rows('1', '2'), whole, whole))).toBe('missing');
});

it('names no harm if only a fencing token is lower', () => {
  const calls = [['wallets'], ['wallets']];
  const wallet = (fence: string) => [changed('wallets', { cents: '40', fence })];
  expect(harmOf(resultOf(wallet('1'), ...calls), resultOf(wallet('2'), ...calls))).toBeUndefined();
});

it('counts no write that the failover has forgotten', () => {
  const trial = resultOf([changed('bills', { tries: '1' })], ['bills'], ['bills']);
  const sample = resultOf([changed('bills', { tries: '2' })], ['bills'], []);
  const loss = { shapes: ['WRITE bills'], hasForgotten: (table: string) => table === 'bills' };
  expect(harmOf(trial, sample, loss)).toBe('missing');
});
