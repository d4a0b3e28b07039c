import { expect, it } from 'vitest';
import { changedRow, newRow, removedRow } from '../../learn/facts/observations.fixture.ts';
import { withoutJobsOf } from './background-rows.ts';

const entry = (id: string, account: string) => newRow('entries', { id, account });
const balance = (id: string, value: string) => changedRow('accounts', id, { balance: value });

const withoutFees = withoutJobsOf([
  [entry('1', 'fees'), balance('fees', '1')],
  [],
  [entry('2', 'fees'), balance('fees', '2')],
]);

it('leaves out what the job writes, also with values that no watch has seen', () => {
  expect(withoutFees([entry('9', 'fees'), balance('fees', '9')])).toEqual([]);
});

it.each([
  ['a new row with another mark', entry('9', 'ann')],
  ['the same column of another row', balance('ann', '9')],
  ['another kind of change', removedRow('entries', { id: '1', account: 'fees' })],
  ['another table', newRow('orders', { id: '9', account: 'fees' })],
])('keeps %s', (_, change) => {
  expect(withoutFees([change])).toEqual([change]);
});

it('keeps the other columns of a row that the job changes', () => {
  expect(withoutFees([changedRow('accounts', 'fees', { balance: '9', owner: 'ann' })])).toEqual([
    changedRow('accounts', 'fees', { owner: 'ann' }),
  ]);
});

it('excuses no other row after a single watch', () => {
  const withoutJob = withoutJobsOf([[balance('fees', '1'), entry('1', 'fees')]]);
  const ofRequest = [balance('ann', '9'), entry('2', 'ann')];
  expect(withoutJob([balance('fees', '2'), ...ofRequest])).toEqual(ofRequest);
});

it('keeps the rows of the requests if the job moves from row to row', () => {
  const ofRequest = [balance('ann', '9')];
  const watches = [[balance('1', '0')], [balance('2', '0')]];
  const withoutJob = withoutJobsOf(watches, [[ofRequest, ofRequest]]);
  expect(withoutJob([balance('3', '0'), ...ofRequest])).toEqual(ofRequest);
});
