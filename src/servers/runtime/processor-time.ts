/**
 * Measures how long the threads of a program ran on a CPU, and how long they waited for one, from
 * Linux's `schedstat` files (see proc(5)). A run uses this to tell a program that a busy machine
 * has held up from one that was paused or is idle.
 */
import { closeSync, openSync, readSync } from 'node:fs';
import type { Nanos } from '../../model/time.ts';
import { procFile, stateIn, threadCountIn, threadsOf } from './proc-stat.ts';

/** Totals since the thread began. */
export interface ThreadTime {
  readonly ran: Nanos;
  /**
   * The time for which it was ready to run, but had no CPU. The kernel adds a wait only when the
   * thread runs again.
   */
  readonly waited: Nanos;
}

export interface ProgramTime {
  /** By thread id. */
  readonly threads: ReadonlyMap<number, ThreadTime>;
  /** Whether a signal has stopped all its processes. */
  readonly stopped: boolean;
}

export const descendantsOf = (pid: number): number[] =>
  threadsOf(pid)
    .flatMap((thread) =>
      (procFile(pid, `task/${thread}/children`) ?? '').split(' ').filter(Boolean).map(Number),
    )
    .flatMap((child) => [child, ...descendantsOf(child)]);

const buffer = Buffer.alloc(512);

/**
 * Reads an open file of /proc from its start, which gives its current values each time.
 * @throws if the thread has ended
 */
const reread = (descriptor: number): string =>
  buffer.toString('latin1', 0, readSync(descriptor, buffer, 0, buffer.length, 0));

const timeIn = (schedstat: string): ThreadTime => {
  const [ran, waited] = schedstat.split(' ');
  return { ran: Number(ran), waited: Number(waited) };
};

/** Measures the threads of one process, and keeps their files open. */
class ProcessMeter implements Disposable {
  readonly #pid: number;
  /** The descriptor of the process's `stat` file, which has its state and its number of threads. */
  #statFile: number | undefined;
  /** The descriptor of each thread's `schedstat` file, by thread id. */
  readonly #schedstatFiles = new Map<number, number>();

  constructor(pid: number) {
    this.#pid = pid;
  }

  /**
   * Adds its threads to `times`.
   * @returns its state as in proc(5), such as `T` if a signal has stopped it, or `Z` if it has
   *   ended
   */
  measure(times: Map<number, ThreadTime>): string {
    try {
      this.#statFile ??= openSync(`/proc/${this.#pid}/stat`, 'r');
      const stat = reread(this.#statFile);
      for (const thread of this.#schedstatFiles.keys()) this.#measureThread(thread, times);
      // Threads are listed only if their number shows that there are new ones.
      if (this.#schedstatFiles.size !== threadCountIn(stat)) {
        for (const thread of threadsOf(this.#pid)) {
          if (!this.#schedstatFiles.has(thread)) this.#measureThread(thread, times);
        }
      }
      return stateIn(stat);
    } catch {
      return 'Z';
    }
  }

  #measureThread(thread: number, times: Map<number, ThreadTime>): void {
    let descriptor = this.#schedstatFiles.get(thread);
    try {
      descriptor ??= openSync(`/proc/${this.#pid}/task/${thread}/schedstat`, 'r');
      times.set(thread, timeIn(reread(descriptor)));
      this.#schedstatFiles.set(thread, descriptor);
    } catch {
      if (descriptor !== undefined) closeSync(descriptor);
      this.#schedstatFiles.delete(thread);
    }
  }

  [Symbol.dispose](): void {
    for (const descriptor of [this.#statFile, ...this.#schedstatFiles.values()]) {
      if (descriptor !== undefined) closeSync(descriptor);
    }
  }
}

/**
 * Measures the same processes again and again. Their files stay open, since listing and opening
 * them takes most of the time.
 */
export class ProgramMeter implements Disposable {
  readonly #meters = new Map<number, ProcessMeter>();

  measure(pids: readonly number[]): ProgramTime {
    for (const [pid, meter] of this.#meters) {
      if (pids.includes(pid)) continue;
      this.#meters.delete(pid);
      meter[Symbol.dispose]();
    }
    for (const pid of pids) this.#meters.getOrInsertComputed(pid, () => new ProcessMeter(pid));
    const threads = new Map<number, ThreadTime>();
    const living = [...this.#meters.values()]
      .map((meter) => meter.measure(threads))
      .filter((state) => state !== 'Z');
    return { threads, stopped: living.length > 0 && living.every((state) => state === 'T') };
  }

  [Symbol.dispose](): void {
    this.measure([]); // closes the files of all processes
  }
}

/** The CPU time of this process. It distinguishes a blocked event loop from a stopped process. */
export const ownCpuTime = (): Nanos => {
  const { user, system } = process.cpuUsage();
  return (user + system) * 1_000;
};

/** Whether this system has the necessary files: only Linux does, and some kernels omit them. */
export const hasProcessorTime = (): boolean =>
  /^[1-9]\d* \d+ \d+/.test(procFile(process.pid, 'schedstat') ?? '') &&
  procFile(process.pid, `task/${process.pid}/children`) !== undefined;
