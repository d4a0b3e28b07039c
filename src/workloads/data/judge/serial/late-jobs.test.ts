import { expect, it } from 'vitest';
import type { CallProfile } from '../../../../model/stored/call-profile.ts';
import { place, profileOf } from '../../service/service.fixture.ts';
import { ordersWithLateJob } from './late-jobs.ts';

const worker = 'worker';
const PAY = profileOf(
  [
    place('command', { shape: 'LPUSH' }),
    place('command', { shape: 'HSET', worker, isQueue: true }),
    place('read', { shape: 'SELECT orders', worker }),
    place('statement', { shape: 'INSERT payments', worker }),
  ],
  { queues: ['billing'] },
);
const CANCEL = profileOf([place('statement', { shape: 'UPDATE orders', touches: ['orders'] })]);

const lateJobsOf = (pay: CallProfile) => {
  const pair = [0, 1] as const;
  const calls = [
    { instance: 'c1', side: 1 },
    { instance: 'c2', side: 2 },
  ] as const;
  const orders = [calls, calls.toReversed()].map((order) => ({ pair, calls: order }));
  return ordersWithLateJob(pair, orders, { ...pay, others: [CANCEL] }).map(
    ({ calls: [first], lateJob }) => [first?.side, lateJob?.shape],
  );
};

it('delays a job before its first read, so that it sees all that the other request has done', () => {
  expect(lateJobsOf(PAY)).toEqual([[1, 'SELECT orders']]);
});

it('does not excuse a job whose poll has already read the rows that the other request changes', () => {
  expect(lateJobsOf({ ...PAY, queues: ['orders'] })).toEqual([]);
});
