/** The time of `--for`. It stands still while the user clicks through the application. */

import { InfrastructureError } from '../../model/errors.ts';
import { duration } from '../../model/phrases.ts';
import { LONGEST_TIMER, type Millis } from '../../model/time.ts';

export class TimeLimit implements Disposable {
  /** Aborts when the time is up, or with the command. */
  readonly signal: AbortSignal;
  readonly #timeUp = new AbortController();
  readonly #limit: Millis;
  readonly #now: () => Millis;
  #timer: NodeJS.Timeout | undefined;
  #uncounted: Millis = 0;

  /** @param now gives the time since the command began */
  constructor(limit: Millis, now: () => Millis, signal: AbortSignal) {
    this.signal = AbortSignal.any([signal, this.#timeUp.signal]);
    this.#limit = limit;
    this.#now = now;
    this.#start();
  }

  /** The time that has counted so far. */
  readonly elapsed = (): Millis => this.#now() - this.#uncounted;

  #start(): void {
    const error = new InfrastructureError(`the run did not end within ${duration(this.#limit)}`);
    const left = Math.max(0, this.#limit - this.elapsed());
    this.#timer = setTimeout(() => this.#timeUp.abort(error), Math.min(left, LONGEST_TIMER));
  }

  /** Stops the clock until the result is disposed of. */
  readonly stop = (): Disposable => {
    const stoppedAt = this.#now();
    clearTimeout(this.#timer);
    return {
      [Symbol.dispose]: () => {
        this.#uncounted += this.#now() - stoppedAt;
        if (!this.signal.aborted) this.#start();
      },
    };
  };

  [Symbol.dispose](): void {
    clearTimeout(this.#timer);
  }
}
