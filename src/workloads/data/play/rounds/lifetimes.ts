/**
 * Keeps what the runs of a test have learned about how long a prepared state serves each request.
 * An expired state need not cause a refusal: an expired quote may merely change a price. In the
 * serial orders, that column would seem to vary by itself, and its races would go unnoticed.
 */

import type { Millis } from '../../../../model/time.ts';
import { agreementOf } from '../../learn/facts/facts.ts';
import { differingChanges, type RowChange } from '../../learn/facts/row-changes.ts';

/** preparations.ts fills these fields in, as it reuses a state. */
export class Lifetime {
  /**
   * The greatest age of a prepared state at which the request still did the same as on a fresh one.
   */
  proven: Millis = 0;
  /** The request has done something else on an old state than on a fresh one. */
  hasEnded = false;
  /** What the request has changed after each of some fresh preparations. */
  readonly fresh: RowChange[][] = [];

  /** @param now in milliseconds since 1970 */
  isAsFresh(changes: readonly RowChange[], now: number): boolean {
    const period = { from: now, to: now };
    const samples = this.fresh.map((fresh) => ({ changes: fresh }));
    const { factsOf } = agreementOf([samples], period);
    const replayed = factsOf({ changes }, period).changes;
    return samples.some(
      (sample) => differingChanges(factsOf(sample, period).changes, replayed).length === 0,
    );
  }
}

/** By the position of the `--request`. */
export type Lifetimes = Map<number, Lifetime>;
