import { expect, it, onTestFinished, vi } from 'vitest';
import { every } from './ticks.ts';

it('wakes once for all tasks of an interval, and not at all after the last', () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const task = vi.fn();
  {
    using first = every(7, task);
    using _ = every(7, task);
    expect(vi.getTimerCount()).toBe(1);
    vi.advanceTimersByTime(7);
    first[Symbol.dispose]();
    vi.advanceTimersByTime(7);
  }
  expect([task.mock.calls.length, vi.getTimerCount()]).toEqual([3, 0]);
});
