/**
 * Distributes the runs of a command over the machines of `--shard`, so that all take about the same
 * time. A load is the cost of one run.
 */

import type { Millis } from '../../model/time.ts';

export interface Load {
  readonly time: Millis;
  /** Nothing else runs beside it. */
  readonly alone: boolean;
}

/**
 * Returns the part of each load, counted from 1. The same loads always give the same parts. The
 * longest loads are assigned first, each to the part with the least work. Loads that run alone come
 * before all others: they need a whole machine, so concurrent work cannot balance them.
 */
export const shareOut = (loads: readonly Load[], partCount: number): number[] => {
  const workOfPart = Array.from({ length: partCount }, (): Millis => 0);
  const parts = loads.map(() => 0);
  const order = loads
    .map((load, index) => ({ ...load, place: index }))
    .toSorted(
      (first, second) => Number(second.alone) - Number(first.alone) || second.time - first.time,
    );
  for (const { time, place: index } of order) {
    const emptiest = workOfPart.indexOf(Math.min(...workOfPart));
    workOfPart[emptiest] = (workOfPart[emptiest] ?? 0) + time;
    parts[index] = emptiest + 1;
  }
  return parts;
};
