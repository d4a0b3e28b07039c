/**
 * Keeps what the runs of a test have learned about how long a prepared state serves each request.
 * A quote that has expired may only change a price. In the serial orders, that column would seem to
 * vary by itself, and its races would go unnoticed.
 */

import type { Millis } from '../../../model/time.ts';
import { differingChanges, type RowChange } from './row-changes.ts';
import { clockColumnsIn, maskOf, varyingColumnsIn } from './varying-columns.ts';

class Lifetime {
  /** The greatest age at which a replay has gone as after a fresh preparation. */
  proven: Millis = 0;
  /** A replay has gone otherwise. */
  hasEnded = false;
  /** What the request has changed after each of some fresh preparations. */
  readonly fresh: RowChange[][] = [];

  /** @param now in milliseconds since 1970 */
  isAsFresh(changes: readonly RowChange[], now: number): boolean {
    const [first, ...repeats] = this.fresh;
    if (!first) return false;
    const mask = maskOf([
      ...clockColumnsIn(changes, { from: now, to: now }),
      ...repeats.flatMap((repeat) => varyingColumnsIn(first, repeat)),
    ]);
    return this.fresh.some((sample) => differingChanges(mask(sample), mask(changes)).length === 0);
  }
}

export class Lifetimes {
  readonly #byRequest = new Map<number, Lifetime>();

  /** @param index the position of the `--request` */
  of(index: number): Lifetime {
    const lifetime = this.#byRequest.get(index) ?? new Lifetime();
    this.#byRequest.set(index, lifetime);
    return lifetime;
  }
}
