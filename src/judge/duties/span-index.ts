/** Finds the spans that touch a window of time, without a look at all of them. */
import type { TimeSpan } from '../../history/time-span.ts';
import type { Nanos } from '../../model/time.ts';

export class SpanIndex<T extends TimeSpan> {
  /** In the order of their beginnings. */
  readonly all: readonly T[];
  /** The latest end among the spans up to each position. */
  readonly #latestEnds: Nanos[] = [];

  constructor(spans: readonly T[]) {
    this.all = spans.toSorted((one, other) => one.from - other.from);
    for (const { to } of this.all) this.#latestEnds.push(Math.max(to, this.#latestEnds.at(-1) ?? to));
  }

  touching(from: Nanos, to: Nanos = from): T[] {
    let [low, high] = [0, this.all.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((this.#latestEnds[middle] as Nanos) < from) low = middle + 1;
      else high = middle;
    }
    const found: T[] = [];
    for (let span = this.all[low]; span && span.from <= to; span = this.all[++low]) if (span.to >= from) found.push(span);
    return found;
  }
}
