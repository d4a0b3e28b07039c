import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { millisToNanos } from '../../../../model/time.ts';
import { CallNews } from './call-news.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

const clock = { now: () => millisToNanos(Date.now()) };

it.each(['during', 'after'])('needs no timer for news that comes %s a check', async (when) => {
  const news = new CallNews(clock, new AbortController().signal);
  const waiting = news.until(vi.fn().mockResolvedValueOnce(false).mockResolvedValue(true), 100);
  if (when === 'after') await vi.advanceTimersByTimeAsync(1);
  news.announce();
  expect(await waiting).toBe(true);
  expect(vi.getTimerCount()).toBe(0);
});

it('ends at its limit, or with its run', async () => {
  const run = new AbortController();
  const news = new CallNews(clock, run.signal);
  const [short, long] = [100, 1_000].map((limit) => news.until(() => false, limit));
  await vi.advanceTimersByTimeAsync(110);
  expect(await short).toBe(false);
  run.abort(new Error('interrupted'));
  await expect(long).rejects.toThrow('interrupted');
});

it('looks less often in a long wait, and still notices its end soon', async () => {
  const end = Date.now() + 60_000;
  const isMet = vi.fn(() => Date.now() >= end);
  const waiting = new CallNews(clock, new AbortController().signal).until(isMet, 100_000, 10);
  await vi.advanceTimersByTimeAsync(60_100);
  expect(isMet).toHaveLastReturnedWith(true);
  expect(isMet.mock.calls.length).toBeLessThan(1_000);
  expect(await waiting).toBe(true);
});
