/**
 * Chooses the worker thread in which a run's proxy works. The runs share one thread, since each
 * further one must load and compile the proxy again. But a thread that cannot keep up delays the
 * queries of all its runs, so a new run then gets another.
 */
import type { EventLoopUtilization } from 'node:perf_hooks';
import { Worker } from 'node:worker_threads';
import type { Millis } from '../model/time.ts';
import { programOf } from './runtime/package-root.ts';

/** The share of its time in which a thread has work, from which on queries wait for each other. */
const OVERLOAD = 0.5;
/** Over a shorter time, every thread is busy now and then, as while it starts. */
const SHORTEST_MEASUREMENT: Millis = 5_000;
const MOST_THREADS = 4;

class ProxyThread {
  readonly worker = new Worker(programOf('src/servers/proxy-thread'));
  /** The error with which it has ended. */
  crash: unknown;
  /** The share of its time in which it had work, at the last measurement. */
  load = 0;
  #measuredUntil: EventLoopUtilization | undefined;

  constructor() {
    this.worker.unref();
    this.worker.on('error', (error) => {
      this.crash = error;
    });
  }

  measureLoad(): void {
    const { eventLoopUtilization } = this.worker.performance;
    const total = eventLoopUtilization();
    const recent = this.#measuredUntil ? eventLoopUtilization(total, this.#measuredUntil) : total;
    if (recent.active + recent.idle >= SHORTEST_MEASUREMENT) {
      this.#measuredUntil = total;
      this.load = recent.utilization;
    }
  }
}

/** Undefined if a further thread should be started. */
export const threadWithRoom = <Thread extends Pick<ProxyThread, 'load'>>(
  threads: readonly Thread[],
): Thread | undefined => {
  const [calmest] = threads.toSorted((one, other) => one.load - other.load);
  return calmest && (calmest.load < OVERLOAD || threads.length >= MOST_THREADS)
    ? calmest
    : undefined;
};

let threads: ProxyThread[] = [];

/** Lets the first thread load its code before a run needs it. */
export const startFirstThread = (): void => {
  if (threads.length === 0) threads.push(new ProxyThread());
};

/** Starts a thread if none has room. No thread keeps the process alive. */
export const threadForProxy = (): ProxyThread => {
  threads = threads.filter(({ crash }) => crash === undefined);
  for (const one of threads) one.measureLoad();
  const thread = threadWithRoom(threads) ?? new ProxyThread();
  if (!threads.includes(thread)) threads.push(thread);
  return thread;
};
