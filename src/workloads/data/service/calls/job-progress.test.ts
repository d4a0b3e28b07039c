import { expect, it } from 'vitest';
import { recorded, redis, type Sent, sql } from '../../../../history/exchanges.fixture.ts';
import { place } from '../service.fixture.ts';
import { type JobState, jobStateIn } from './job-progress.ts';

const ENQUEUE = redis('LPUSH', 'jobs');
const WORK = sql('UPDATE bills', { by: 'c3' });
const ACKNOWLEDGE = redis('LREM', 'processing', { by: 'c3' });

const WITHOUT_ACKNOWLEDGEMENT = [
  place('command', { shape: ENQUEUE.shape }),
  place('statement', { shape: WORK.shape, worker: 'worker' }),
];
const PLACES = [
  ...WITHOUT_ACKNOWLEDGEMENT,
  place('command', { shape: ACKNOWLEDGE.shape, worker: 'worker', isQueue: true }),
];

it.each<[string, Sent[], JobState]>([
  ['a refused request', [], 'unknown'],
  ['a job that waits', [ENQUEUE], 'awaited'],
  ['a job that is under way', [ENQUEUE, WORK], 'awaited'],
  ['a job that had nothing to do', [ENQUEUE, ACKNOWLEDGE], 'done'],
  ['the first of two jobs', [ENQUEUE, ENQUEUE, WORK, ACKNOWLEDGE], 'awaited'],
])('knows the state of the jobs after %s', (_, sent, expected) => {
  expect(jobStateIn(recorded(...sent), PLACES)).toBe(expected);
});

it('does not take earlier work for the job that was enqueued after it', () => {
  expect(jobStateIn(recorded(WORK, ENQUEUE), WITHOUT_ACKNOWLEDGEMENT)).toBe('unknown');
});

it('expects no acknowledgement from a worker that never sends one', () => {
  expect(jobStateIn(recorded(ENQUEUE, ENQUEUE, WORK), WITHOUT_ACKNOWLEDGEMENT)).toBe('unknown');
});
