import { expect, it, onTestFinished, vi } from 'vitest';
import { TimeLimit } from './time-limit.ts';

it('does not count the time for which its clock is stopped', () => {
  vi.useFakeTimers({ now: 0 });
  onTestFinished(() => void vi.useRealTimers());
  using limit = new TimeLimit(1_000, () => Date.now(), new AbortController().signal);
  vi.advanceTimersByTime(600);
  {
    using _ = limit.stop();
    vi.advanceTimersByTime(60_000);
  }
  vi.advanceTimersByTime(399);
  expect([limit.elapsed(), limit.signal.aborted]).toEqual([999, false]);
  vi.advanceTimersByTime(1);
  expect(limit.signal.aborted).toBe(true);
});
