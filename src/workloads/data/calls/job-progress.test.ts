import { expect, it } from 'vitest';
import { recorded, redis, type Sent, sql } from '../../../history/exchanges.fixture.ts';
import { place } from '../service.fixture.ts';
import { areJobsDone, isJobDue, isJobUnacknowledged } from './job-progress.ts';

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

it.each<[string, Sent[], boolean[]]>([
  ['a refused request', [], [false, false, false]],
  ['a job that waits', [ENQUEUE], [true, true, false]],
  ['a job that is under way', [ENQUEUE, WORK], [false, true, false]],
  ['a job that had nothing to do', [ENQUEUE, ACKNOWLEDGE], [false, false, true]],
  ['the first of two jobs', [ENQUEUE, ENQUEUE, WORK, ACKNOWLEDGE], [false, true, false]],
])('knows what is due, unacknowledged and done after %s', (_, sent, expected) => {
  const questions = [isJobDue, isJobUnacknowledged, areJobsDone];
  expect(questions.map((ask) => ask(recorded(...sent), PLACES))).toEqual(expected);
});

it('does not take earlier work for the job that was enqueued after it', () => {
  expect(areJobsDone(recorded(WORK, ENQUEUE), WITHOUT_ACKNOWLEDGEMENT)).toBe(false);
});

it('expects no acknowledgement from a worker that never sends one', () => {
  expect(isJobUnacknowledged(recorded(ENQUEUE), WITHOUT_ACKNOWLEDGEMENT)).toBe(false);
});
