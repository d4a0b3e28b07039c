/** Asks how often a job is due. A guessed period may show a repeat, and never leads to a pass. */

import { parsePeriod } from '../../model/period.ts';
import { duration, list } from '../../model/phrases.ts';
import { millis, type Nanos, nanos } from '../../model/time.ts';
import type { RepeatFinder } from '../overlaps/repeat-finder.ts';

/** Stands in a printed command for the period that only the user knows. */
export const UNSTATED_PERIOD = 'PERIOD';

const PERIODS = ['1d', '1h', '15m', '5m', '1m', '30s', '10s', '5s', '1s'];

const periodWithin = (gap: Nanos): string =>
  PERIODS.find((one) => parsePeriod(one).length <= 1.05 * millis(gap)) ?? '1s';

/**
 * The longest period that the starts of each job allow. Of three starts, the longer pause may be
 * the period.
 */
export const likelyPeriod = (byMinute: RepeatFinder): string => {
  const gap = byMinute.interval ?? (byMinute.count === 0 ? byMinute.longestGap(2) : undefined);
  return gap === undefined ? '1m' : periodWithin(gap);
};

const gapInWords = (gap: Nanos): string => {
  const minutes = millis(gap) / 60_000;
  if (minutes < 2) return gap === 0 ? '0 s' : duration(millis(gap));
  return minutes < 120 ? `${Math.round(minutes)} min` : `${Math.round(minutes / 60)} h`;
};

/**
 * The condition of a command with `UNSTATED_PERIOD`. It shows the gaps of the job whose starts are
 * closest.
 */
export const periodCondition = ({ tightest }: RepeatFinder): string => {
  const gaps =
    tightest &&
    `; ${tightest.key || 'the job'} began again after ${list(tightest.gaps.map((gap) => gapInWords(gap)))}`;
  return `each job is due once in a ${UNSTATED_PERIOD} (write yours, such as 1d, 1h or 5m${gaps ?? ''})`;
};

/** A pause is this many times longer than the gap between two copies of one run. */
const PAUSE = 4;
const SECOND = nanos(1_000);
const MINUTE = nanos(60_000);

export interface Doubling {
  /** The periods to try, the likeliest first. */
  readonly periods: readonly string[];
  /** Longer pauses show the schedule. */
  readonly hasRhythm: boolean;
}

/**
 * Whether the gaps between a job's starts look like copies of one run. Starts at a steady pace do
 * not, even around an outage.
 */
export const doublingIn = (gaps: readonly Nanos[], workers: number): Doubling | undefined => {
  const sorted = gaps.toSorted((one, other) => one - other);
  const pause = sorted.find(
    (gap, at) => at > 0 && gap > SECOND && gap >= PAUSE * (sorted[at - 1] ?? 0),
  );
  const isShort = (gap: Nanos | undefined): gap is Nanos =>
    gap !== undefined && gap < (pause ?? Number.POSITIVE_INFINITY);
  const longest = sorted.findLast(isShort);
  const hasPace = gaps.some(
    (gap, at) =>
      gap > SECOND &&
      gaps.slice(at, at + Math.max(2, workers)).filter(isShort).length >= Math.max(2, workers),
  );
  if (longest === undefined || hasPace) return undefined;
  if (pause !== undefined) return { periods: [periodWithin(pause + longest)], hasRhythm: true };
  // Two starts may lie on either side of a full minute.
  return longest < MINUTE && (longest <= SECOND || gaps.length < Math.max(2, workers))
    ? { periods: ['1m', '1h'], hasRhythm: false }
    : undefined;
};
