/**
 * Finds the spans of one name that touch a window of time, without a look at all of them. A span
 * may be added while its end is still `NEVER`.
 */
import type { Nanos } from '../model/time.ts';
import type { TimeSpan } from './time-span.ts';

const BLOCK = 32;

interface Spans<T> {
  /** In the order of their beginnings. */
  readonly all: T[];
  /**
   * For each block of `all`: the earlier spans that reach into it. So one span without an end does
   * not make every search begin there.
   */
  readonly reaching: T[][];
}

export class SpanIndex<T extends TimeSpan> {
  readonly #byName = new Map<string, Spans<T>>();

  add(name: string, span: T): void {
    const spans = this.#byName.get(name) ?? { all: [], reaching: [] };
    this.#byName.set(name, spans);
    const position = spans.all.findLastIndex(({ from }) => from <= span.from) + 1;
    spans.all.splice(position, 0, span);
    spans.reaching.splice(Math.ceil(position / BLOCK));
  }

  /** In the order of their beginnings. */
  touching(name: string, from: Nanos, to: Nanos = from): T[] {
    const spans = this.#byName.get(name);
    if (!spans) return [];
    const block = Math.floor(Math.max(0, countBefore(spans.all, from) - 1) / BLOCK);
    const found = reachingInto(block, spans).filter((span) => span.to >= from && span.from <= to);
    for (
      let position = block * BLOCK, span = spans.all[position];
      span && span.from <= to;
      span = spans.all[++position]
    ) {
      if (span.to >= from) found.push(span);
    }
    return found;
  }
}

/** `spans`: in the order of their beginnings. */
export const countBefore = (spans: readonly TimeSpan[], moment: Nanos): number => {
  let low = 0;
  let high = spans.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((spans[middle] as TimeSpan).from < moment) low = middle + 1;
    else high = middle;
  }
  return low;
};

const reachingInto = <T extends TimeSpan>(
  block: number,
  { all, reaching }: Spans<T>,
): readonly T[] => {
  for (let next = reaching.length; next <= block; next += 1) {
    const earlier =
      next === 0
        ? []
        : [...(reaching[next - 1] ?? []), ...all.slice((next - 1) * BLOCK, next * BLOCK)];
    reaching.push(earlier.filter(({ to }) => to >= (all[next * BLOCK] as T).from));
  }
  return reaching[block] ?? [];
};
