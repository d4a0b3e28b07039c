/**
 * A histogram of durations with buckets one per cent wide, so that any number of them fits into a
 * few kilobytes. A duration may be a lower bound.
 */
import type { Millis } from '../../../model/time.ts';

const STEP = Math.log(1.01);

interface Bucket {
  /** Exact durations. */
  exact: number;
  /** Lower bounds. */
  atLeast: number;
}

export class Distribution {
  readonly #buckets = new Map<number, Bucket>();
  #count = 0;
  #max: Millis = 0;

  /** `isExact`: false if the value is a lower bound. */
  add(value: Millis, isExact = true): void {
    const at = Math.round(Math.log(Math.max(value, 0.001)) / STEP);
    const bucket = this.#buckets.get(at) ?? { exact: 0, atLeast: 0 };
    this.#buckets.set(at, bucket);
    bucket[isExact ? 'exact' : 'atLeast'] += 1;
    this.#count += 1;
    this.#max = Math.max(this.#max, value);
  }

  get count(): number {
    return this.#count;
  }

  get max(): Millis {
    return this.#max;
  }

  /**
   * The duration that this share of all durations does not exceed, rounded up by one per cent at
   * most, so that rounding never hides a missed limit. A lower bound counts as longer than every
   * shorter duration, and is ignored for longer ones. Undefined without durations.
   */
  quantile(share: number): Millis | undefined {
    if (this.#count === 0) return undefined;
    const buckets = [...this.#buckets].sort(([one], [other]) => one - other);
    const exact = buckets.reduce((sum, [, bucket]) => sum + bucket.exact, 0);
    let shorter = 0;
    let longer = this.#count - exact;
    for (const [at, bucket] of buckets) {
      shorter += bucket.exact;
      longer -= bucket.atLeast;
      if (shorter > 0 && shorter >= Math.ceil(share * (exact + longer))) {
        return Math.min(this.#max, Math.exp((at + 0.5) * STEP));
      }
    }
    return this.#max;
  }
}
