/**
 * Starts the second run of a test while the first one still learns the requests. Learning sends one
 * request at a time and so leaves a processor idle, and a real application takes long to start.
 */

import type { LiveRun } from './live-run.ts';

/** The pairs of fewer requests may be done before a second run has paid for its start. */
const LEAST_REQUESTS = 4;

export class SpareRun implements AsyncDisposable {
  readonly #start: (signal: AbortSignal) => Promise<LiveRun>;
  readonly #unwanted = new AbortController();
  #run: Promise<LiveRun | undefined> | undefined;
  #hasBegun = false;

  constructor(start: (signal: AbortSignal) => Promise<LiveRun>) {
    this.#start = start;
  }

  /** Starts the run once, if so many requests are worth it. */
  startFor(requestCount: number): void {
    if (this.#hasBegun || requestCount < LEAST_REQUESTS) return;
    this.#hasBegun = true;
    // If it cannot start, an ordinary run takes its place, and reports any error that persists.
    this.#run = this.#start(this.#unwanted.signal).catch(() => undefined);
  }

  get isAvailable(): boolean {
    return this.#run !== undefined;
  }

  /** Waits until the run is up. The caller then owns it, and must give it the profile. */
  async take(): Promise<LiveRun | undefined> {
    const run = this.#run;
    this.#run = undefined;
    return await run;
  }

  /** Ends the run, unless it has been taken. */
  async [Symbol.asyncDispose](): Promise<void> {
    if (!this.isAvailable) return;
    this.#unwanted.abort(new Error('the spare run is not needed'));
    await (await this.take())?.discard();
  }
}
