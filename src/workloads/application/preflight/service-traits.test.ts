import { expect, it } from 'vitest';
import type { Period } from '../../../model/period.ts';
import { millisToNanos } from '../../../model/time.ts';
import { whyNoPeriodicJob } from './service-traits.ts';

const PERIOD = { length: 5_000, words: '5-second period' } as Period;

const takenAt = (...times: number[]) =>
  ({
    pattern: 'lock',
    uses: times.map((time) => ({ key: 'lock', from: millisToNanos(time) })),
  }) as unknown as Parameters<typeof whyNoPeriodicJob>[0];

it('does not take the lock of a poll for that of the scheduled job', () => {
  expect(whyNoPeriodicJob(takenAt(0, 1_000, 2_000), PERIOD)).toContain(
    'several times in each 5-second period',
  );
});

it('accepts a key that is taken late in one period, and early in the next', () => {
  expect(whyNoPeriodicJob(takenAt(4_900, 5_000, 10_000), PERIOD)).toBeUndefined();
});
