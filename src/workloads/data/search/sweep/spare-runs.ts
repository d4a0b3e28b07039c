/**
 * Starts further runs of a test while the first one still learns the requests. Learning sends one
 * request at a time and so leaves processors idle, and a real application takes long to start.
 */

import { availableParallelism } from 'node:os';
import pLimit, { type LimitFunction } from 'p-limit';
import type { LiveRun } from './live-run.ts';

/** Fewer pairs than this may be done before another run has paid for its start. */
const PAIRS_PER_RUN = 9;

type Start = (number: number, signal: AbortSignal) => Promise<LiveRun>;

interface Spare {
  readonly run: Promise<LiveRun | undefined>;
  readonly unwanted: AbortController;
}

export class SpareRuns implements AsyncDisposable {
  readonly #start: Start;
  readonly #most: number;
  readonly #spares: Spare[] = [];
  /** More starts at once than there are processors would only slow the learning down. */
  readonly #inTurn: LimitFunction;
  #started = 0;

  constructor(start: Start, most: number, processors = availableParallelism()) {
    this.#inTurn = pLimit(processors);
    this.#start = start;
    this.#most = most;
  }

  /** Starts as many runs as this number of requests is worth. Earlier ones count too. */
  startFor(requestCount: number): void {
    const pairCount = (requestCount * (requestCount + 1)) / 2;
    this.startUpTo(Math.floor(pairCount / PAIRS_PER_RUN));
  }

  startUpTo(count: number): void {
    while (this.#started < Math.min(this.#most, count)) {
      this.#started += 1;
      const unwanted = new AbortController();
      const start = (number: number) =>
        unwanted.signal.aborted ? undefined : this.#start(number, unwanted.signal);
      // If it cannot start, an ordinary run takes its place, and reports any error that persists.
      const run = this.#inTurn(start, this.#started).catch(() => undefined);
      this.#spares.push({ run, unwanted });
    }
  }

  get count(): number {
    return this.#spares.length;
  }

  /** Waits until the next run is up. The caller then owns it, and must give it the profile. */
  async take(): Promise<LiveRun | undefined> {
    // The learning is over, so no start need wait any longer.
    this.#inTurn.concurrency = Number.POSITIVE_INFINITY;
    return await this.#spares.shift()?.run;
  }

  /** Ends the runs that nobody has taken. */
  async [Symbol.asyncDispose](): Promise<void> {
    const end = async ({ run, unwanted }: Spare): Promise<void> => {
      unwanted.abort(new Error('the spare run is not needed'));
      await (await run)?.discard();
    };
    await Promise.all(this.#spares.splice(0).map(end));
  }
}
