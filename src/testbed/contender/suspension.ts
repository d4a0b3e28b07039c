/**
 * Lets a contender stand still while its program is stopped. A signal would stop all contenders of
 * their supervisor. So the contender waits here after everything that takes time, and its timers
 * rest.
 */
import { every } from '../../model/ticks.ts';
import type { Millis } from '../../model/time.ts';

export class Suspension {
  /** What is due at its end. Undefined while the contender runs. */
  #due: Set<() => void> | undefined;

  begin(): void {
    this.#due ??= new Set();
  }

  end(): void {
    const due = this.#due ?? [];
    this.#due = undefined;
    for (const action of due) action();
  }

  /** Acts now, or else at the end, in the order of these calls. */
  defer(action: () => void): void {
    if (this.#due) this.#due.add(action);
    else action();
  }

  /** Resolves when the contender runs. */
  readonly over = async (): Promise<void> => {
    // The next suspension may begin before this continues.
    while (this.#due) await new Promise<void>((resolve) => this.defer(() => resolve()));
  };

  /** All ticks that a suspension covers are one, at its end. */
  readonly every: typeof every = (interval: Millis, tick) => {
    const timer = every(interval, () => this.defer(tick));
    return {
      [Symbol.dispose]: () => {
        timer[Symbol.dispose]();
        this.#due?.delete(tick);
      },
    };
  };
}
