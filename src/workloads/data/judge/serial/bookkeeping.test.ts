import { expect, it } from 'vitest';
import type { DataFault } from '../../../../model/data.ts';
import type { TableRow } from '../../../../model/table-changes.ts';
import { callOf, changedRow, newRow } from '../../learn/facts/observations.fixture.ts';
import { NOW } from '../../learn/facts/readings.ts';
import type { RowChange } from '../../learn/facts/row-changes.ts';
import { differsOnlyInBookkeeping } from './bookkeeping.ts';
import { mismatchOf, type Result } from './comparison.ts';
import type { Reference } from './reference.ts';

const MAIL = { state: 'sent', attempts: '1', published_at: NOW, last_error: null, fee: '5' };
const RECEIPT = newRow('receipts', {});

const mail = (place: number, values: TableRow = {}): RowChange =>
  newRow('mails', { ...MAIL, place: `${place}`, ...values });

const resultOf = (changes: readonly RowChange[]): Result => ({
  calls: ([1, 2] as const).map((side) => ({
    ...callOf(side),
    writes: changes.map(({ table }) => ({ shape: `INSERT ${table}`, table, isOfJob: true })),
  })),
  changes,
  relations: [],
});

const isBookkeeping = (
  usual: readonly RowChange[],
  actual: readonly RowChange[],
  { fault = 'failover', queues = [] }: { fault?: DataFault; queues?: string[] } = {},
): boolean => {
  const serial = [resultOf(usual)];
  const mismatch = mismatchOf(resultOf(actual), serial, () => '');
  if (!mismatch) throw new Error('the results are equal');
  const reference = { serial } as unknown as Reference;
  return differsOnlyInBookkeeping({ fault, queues, reference }, mismatch);
};

const USUAL = [mail(1), mail(2), RECEIPT];

it.for([
  [{ attempts: '3' }, true],
  [{ last_error: 'timeout' }, true],
  [{ published_at: null }, true],
  [{ attempts: '2', last_error: 'timeout', published_at: null }, true],
  [{ attempts: '0' }, false],
  [{ state: 'failed', last_error: 'timeout' }, false],
  [{ fee: '10' }, false],
  [{ place: '1' }, false],
] as const)('knows whether a row with %j differs only in its bookkeeping', ([values, expected]) => {
  expect(isBookkeeping(USUAL, [mail(1), mail(2, values), RECEIPT])).toBe(expected);
});

it('takes a time for the work itself if the job leaves nothing else', () => {
  expect(isBookkeeping([mail(1)], [mail(1, { published_at: null })])).toBe(false);
});

it('accepts any state in a polled table whose job has left its result', () => {
  const pending = mail(1, { state: 'pending' });
  const options = { queues: ['mails'] };
  expect(isBookkeeping([mail(1), RECEIPT], [pending, RECEIPT], options)).toBe(true);
  expect(isBookkeeping([mail(1)], [pending], options)).toBe(false);
});

it('needs every row', () => {
  expect(isBookkeeping(USUAL, [mail(1), mail(2, { attempts: '2' })])).toBe(false);
});

it('judges a counter in a row that the requests share', () => {
  const stock = (sold: string) => [changedRow('shop', '1', { sold })];
  expect(isBookkeeping(stock('1'), stock('2'))).toBe(false);
});

it('excuses nothing without a fault', () => {
  const retried = [mail(1), mail(2, { attempts: '2' }), RECEIPT];
  expect(isBookkeeping(USUAL, retried, { fault: 'race' })).toBe(false);
});
