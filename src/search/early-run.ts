/**
 * Runs a long trial while the sweep is still learning. Its result counts only if the plan then has
 * the same trial.
 */

import { isDeepStrictEqual } from 'node:util';
import type { RunResult } from '../model/verdict.ts';
import type { PlannedTrial } from '../workloads/lock/sweep/plan-trials.ts';
import type { Admit } from './run-batches.ts';

export class EarlyRun implements AsyncDisposable {
  readonly #trial: PlannedTrial;
  readonly #needless = new AbortController();
  readonly #result: Promise<RunResult | undefined>;
  #state: 'waiting' | 'begun' | 'taken' = 'waiting';

  constructor(
    trial: PlannedTrial,
    admit: Admit,
    run: (signal: AbortSignal) => Promise<RunResult | undefined>,
  ) {
    this.#trial = trial;
    this.#result = admit().then(async (place) => {
      using _ = place;
      if (this.#state !== 'waiting' || this.#needless.signal.aborted) return undefined;
      this.#state = 'begun';
      return await run(this.#needless.signal);
    });
    this.#result.catch(() => {});
  }

  /**
   * Gives its result once. A run that has no place yet is given up, since the caller may have the
   * only place.
   */
  resultOf(trial: PlannedTrial | undefined): Promise<RunResult | undefined> | undefined {
    if (!isDeepStrictEqual(trial, this.#trial)) return undefined;
    const hasBegun = this.#state === 'begun';
    this.#state = 'taken';
    return hasBegun ? this.#result : undefined;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#needless.abort(new Error('the sweep does not need this trial'));
    await this.#result.catch(() => {});
  }
}
