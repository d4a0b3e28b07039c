import { expect, it } from 'vitest';
import { millisToNanos } from '../../../../model/time.ts';
import { ProcessorMeter } from './processor-meter.ts';

it('runs on between two samples, and stands still when the container does', () => {
  let time = 0;
  const meter = new ProcessorMeter(() => millisToNanos(time));
  const sample = (at: number, used: number): void => {
    time = at;
    meter.add(millisToNanos(used));
  };
  const usedDuring = (length: number): number => {
    const before = meter.read();
    time += length;
    return meter.read() - before;
  };

  sample(1_000, 100);
  expect(meter.isBusy).toBe(true);
  sample(2_000, 600);
  expect([usedDuring(300), meter.isBusy]).toEqual([150, true]);
  sample(3_000, 600);
  expect([usedDuring(300), meter.isBusy]).toEqual([0, false]);
  expect(meter.read()).toBe(600);
});
