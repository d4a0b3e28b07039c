/**
 * Runs polling tasks at an interval. Waking the thread costs more than most of these tasks do, so
 * all tasks with the same interval share one timer.
 */

import type { Millis } from './time.ts';

interface Ticker {
  readonly tasks: Set<{ readonly run: () => void }>;
  readonly timer: NodeJS.Timeout;
}

const tickers = new Map<Millis, Ticker>();

const startTicker = (interval: Millis): Ticker => {
  const tasks: Ticker['tasks'] = new Set();
  const timer = setInterval(() => {
    for (const { run } of tasks) run();
  }, interval);
  return { tasks, timer };
};

/**
 * Calls `run` until the result is disposed of. The first call may come before a whole interval has
 * passed.
 */
export const every = (interval: Millis, run: () => void): Disposable => {
  const ticker = tickers.getOrInsertComputed(interval, () => startTicker(interval));
  // The wrapper keeps two registrations of the same function apart in the set.
  const task = { run };
  ticker.tasks.add(task);
  return {
    [Symbol.dispose]() {
      if (!ticker.tasks.delete(task) || ticker.tasks.size > 0) return;
      clearInterval(ticker.timer);
      tickers.delete(interval);
    },
  };
};
