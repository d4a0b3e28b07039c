/**
 * Imitates SIGSTOP for a contender in the supervisor, which must stand still while a fault pauses
 * its program. A real signal will not do, because many contenders share one process.
 *
 * So a contender awaits `over` after everything that takes time, passes its messages through
 * `defer`, and takes its timers from `every`.
 */

import { every } from '../../model/ticks.ts';
import type { Millis } from '../../model/time.ts';

export class Suspension {
  /** The actions that wait for the end of the suspension. Undefined while the contender runs. */
  #deferred: Set<() => void> | undefined;

  begin(): void {
    this.#deferred ??= new Set();
  }

  end(): void {
    const deferred = this.#deferred ?? [];
    this.#deferred = undefined;
    for (const action of deferred) action();
  }

  /** Runs the action now, or else when the suspension ends, in the order of these calls. */
  defer(action: () => void): void {
    if (this.#deferred) this.#deferred.add(action);
    else action();
  }

  /** Resolves when the suspension is over, or at once if there is none. */
  readonly over = async (): Promise<void> => {
    // It takes a loop, since the next suspension may begin before the `await` has returned.
    while (this.#deferred) await new Promise<void>((resolve) => this.defer(() => resolve()));
  };

  /** A repeating timer. All ticks during a suspension become a single one, at its end. */
  readonly every: typeof every = (interval: Millis, tick) => {
    const timer = every(interval, () => this.defer(tick));
    return {
      [Symbol.dispose]: () => {
        timer[Symbol.dispose]();
        this.#deferred?.delete(tick);
      },
    };
  };
}
