/**
 * A histogram of durations, from which the thresholds check takes the percentiles of the waits for
 * a lock. Its buckets are one per cent wide, so any number of durations fits into a few kilobytes.
 *
 * A duration may be only a lower bound, as when the run ended while a contender was still waiting.
 */
import type { Millis } from '../../../model/time.ts';

const LOG_BUCKET_WIDTH = Math.log(1.01);

interface Bucket {
  exact: number;
  /** The number of lower bounds. */
  atLeast: number;
}

export class Distribution {
  readonly #buckets = new Map<number, Bucket>();
  #count = 0;
  #max: Millis = 0;

  /** `isExact`: false if the value is a lower bound. */
  add(value: Millis, isExact = true): void {
    const index = Math.round(Math.log(Math.max(value, 0.001)) / LOG_BUCKET_WIDTH);
    const bucket = this.#buckets.getOrInsert(index, { exact: 0, atLeast: 0 });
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
   * The duration that this share (from 0 to 1) of all durations does not exceed. It is rounded up
   * by at most one per cent, so that rounding never hides a missed limit. Undefined without
   * durations.
   *
   * A lower bound counts only while it says something: "at least 5 s" is longer than 3 s, but is
   * left out when the candidate is 8 s.
   */
  quantile(share: number): Millis | undefined {
    if (this.#count === 0) return undefined;
    const buckets = [...this.#buckets].sort(([one], [other]) => one - other);
    const exactCount = buckets.reduce((sum, [, bucket]) => sum + bucket.exact, 0);
    let exactUpToBucket = 0;
    let lowerBoundsBeyondBucket = this.#count - exactCount;
    for (const [index, bucket] of buckets) {
      exactUpToBucket += bucket.exact;
      lowerBoundsBeyondBucket -= bucket.atLeast;
      // This bucket is the answer once the share is reached among the durations that can be
      // compared with it. Its upper edge is returned.
      if (
        exactUpToBucket > 0 &&
        exactUpToBucket >= Math.ceil(share * (exactCount + lowerBoundsBeyondBucket))
      ) {
        return Math.min(this.#max, Math.exp((index + 0.5) * LOG_BUCKET_WIDTH));
      }
    }
    return this.#max;
  }
}
