/**
 * An index of time spans, grouped by a name such as a key or a process. It finds the spans that
 * touch a window of time without scanning all of them, which keeps long histories fast to judge.
 *
 * The spans are sorted by their start, and divided into blocks. A search finds its first block by
 * binary search, and adds the earlier spans that reach into that block. A span may be added while
 * its end is still infinite, and be closed later.
 */

import type { Nanos } from '../model/time.ts';
import type { TimeSpan } from './time-span.ts';

const BLOCK_SIZE = 32;

interface Spans<T> {
  /** In the order of their beginnings. */
  readonly all: T[];
  /**
   * For each block of `all`: the earlier spans that reach into it. Without this, one span without
   * an end would force every search to begin at that span. It is computed on demand.
   */
  readonly reaching: T[][];
}

export class SpanIndex<T extends TimeSpan> {
  readonly #byName = new Map<string, Spans<T>>();

  add(name: string, span: T): void {
    const spans = this.#byName.getOrInsert(name, { all: [], reaching: [] });
    const position = spans.all.findLastIndex(({ from }) => from <= span.from) + 1;
    spans.all.splice(position, 0, span);
    // The blocks after the new span have shifted, so their lists must be computed again.
    spans.reaching.splice(Math.ceil(position / BLOCK_SIZE));
  }

  remove(isUnwanted: (span: T) => boolean): void {
    for (const [name, spans] of this.#byName) {
      const all = spans.all.filter((span) => !isUnwanted(span));
      if (all.length > 0) this.#byName.set(name, { all, reaching: [] });
      else this.#byName.delete(name);
    }
  }

  /** The spans of this name that overlap or touch the window, sorted by their start. */
  touching(name: string, from: Nanos, to: Nanos = from): T[] {
    const spans = this.#byName.get(name);
    if (!spans) return [];
    const lastBeforeWindow = Math.max(0, countBefore(spans.all, from) - 1);
    const block = Math.floor(lastBeforeWindow / BLOCK_SIZE);
    const found = reachingInto(block, spans).filter((span) => span.to >= from && span.from <= to);
    for (let position = block * BLOCK_SIZE; position < spans.all.length; position += 1) {
      const span = spans.all[position] as T;
      if (span.from > to) break;
      if (span.to >= from) found.push(span);
    }
    return found;
  }
}

/** How many spans begin before `moment`. They must be sorted by their start. */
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

/** The earlier spans that reach into a block. It fills in `reaching` up to that block. */
const reachingInto = <T extends TimeSpan>(
  block: number,
  { all, reaching }: Spans<T>,
): readonly T[] => {
  for (let next = reaching.length; next <= block; next += 1) {
    // A span can reach into a block only if it reached into the previous block, or began in it.
    const earlier =
      next === 0
        ? []
        : [...(reaching[next - 1] ?? []), ...all.slice((next - 1) * BLOCK_SIZE, next * BLOCK_SIZE)];
    reaching.push(earlier.filter(({ to }) => to >= (all[next * BLOCK_SIZE] as T).from));
  }
  return reaching[block] ?? [];
};
