/**
 * Guesses how often a job is due from the gaps between its starts, in order to suggest a value for
 * `--once-per`. A guessed period is suggested only to show a job that ran twice. It must never lead
 * to a pass, since only the user knows the real schedule.
 */

import { parsePeriod } from '../../model/period.ts';
import { duration, list } from '../../model/phrases.ts';
import { millisToNanos, type Nanos, nanosToMillis } from '../../model/time.ts';
import type { RepeatFinder } from '../overlaps/repeat-finder.ts';

/** Stands in a printed command for the period that only the user knows. */
export const UNSTATED_PERIOD = 'PERIOD';

const PERIODS = ['1d', '1h', '15m', '5m', '1m', '30s', '10s', '5s', '1s'];

/** The longest usual period that fits into this gap, with 5% of tolerance. */
const periodWithin = (gap: Nanos): string =>
  PERIODS.find((candidate) => parsePeriod(candidate).length <= 1.05 * nanosToMillis(gap)) ?? '1s';

/**
 * The longest period that the starts of every job allow. If a job has only three starts, the longer
 * of its two gaps may be the period.
 * @param byMinute The result of judging the logs with `--once-per 1m`.
 */
export const likelyPeriod = (byMinute: RepeatFinder): string => {
  // `interval` is known only from four starts on. Three starts (two gaps) are enough if no minute
  // had two starts.
  const hasNoRepeats = byMinute.count === 0;
  const fewestGaps = 2;
  const gap =
    byMinute.interval ?? (hasNoRepeats ? byMinute.longestGapOfMostFrequent(fewestGaps) : undefined);
  return gap === undefined ? '1m' : periodWithin(gap);
};

const gapInWords = (gap: Nanos): string => {
  const minutes = nanosToMillis(gap) / 60_000;
  if (minutes < 2) return gap === 0 ? '0 s' : duration(nanosToMillis(gap));
  return minutes < 120 ? `${Math.round(minutes)} min` : `${Math.round(minutes / 60)} h`;
};

/**
 * The text that introduces a suggested command with `UNSTATED_PERIOD`. To help the user, it lists
 * the gaps of the job whose starts are closest.
 */
export const periodCondition = ({ tightest }: RepeatFinder): string => {
  const gaps =
    tightest &&
    `; ${tightest.key || 'the job'} began again after ${list(tightest.gaps.map((gap) => gapInWords(gap)))}`;
  return `each job is due once in a ${UNSTATED_PERIOD} (write yours, such as 1d, 1h or 5m${gaps ?? ''})`;
};

/**
 * A gap counts as the pause between two scheduled runs if it is this many times the next shorter
 * gap.
 */
const PAUSE_FACTOR = 4;
const SECOND = millisToNanos(1_000);
const MINUTE = millisToNanos(60_000);

export interface Doubling {
  /** The periods to try, the likeliest first. */
  readonly periods: readonly string[];
  /** Whether there are longer pauses, which show the schedule. */
  readonly hasRhythm: boolean;
}

/**
 * Decides whether the gaps between a job's starts look like duplicates of one scheduled run, as
 * gaps of 1 s, 24 h and 1 s do. Starts at a steady pace do not, even around an outage.
 * @returns undefined if they do not
 */
export const doublingIn = (gaps: readonly Nanos[], workerCount: number): Doubling | undefined => {
  const sorted = gaps.toSorted((one, other) => one - other);
  // The first big step in the sorted gaps divides them into short gaps and pauses. Without such a
  // step, all gaps count as short.
  const pause = sorted.find(
    (gap, at) => at > 0 && gap > SECOND && gap >= PAUSE_FACTOR * (sorted[at - 1] ?? 0),
  );
  const isShort = (gap: Nanos | undefined): gap is Nanos =>
    gap !== undefined && gap < (pause ?? Number.POSITIVE_INFINITY);
  const longestShortGap = sorted.findLast(isShort);
  // Three workers that each start the same scheduled run make only two short gaps in a row. So as
  // many short gaps in a row as there are workers show the job's normal pace, and no duplicates. A
  // series that begins with a gap of a second or less is not taken for a pace.
  const shortGapsThatShowPace = Math.max(2, workerCount);
  const hasPace = gaps.some(
    (gap, at) =>
      gap > SECOND &&
      gaps.slice(at, at + shortGapsThatShowPace).filter(isShort).length >= shortGapsThatShowPace,
  );
  if (longestShortGap === undefined || hasPace) return undefined;
  if (pause !== undefined) {
    // One period consists of the duplicates and the pause after them.
    return { periods: [periodWithin(pause + longestShortGap)], hasRhythm: true };
  }
  // Without a pause, the logs show at most one scheduled run. Its starts must be nearly
  // simultaneous, or else less than a minute apart and no more numerous than the workers.
  const isOneBurst =
    longestShortGap < MINUTE && (longestShortGap <= SECOND || gaps.length < shortGapsThatShowPace);
  // Two starts may lie on either side of a full minute, so an hour is tried too.
  return isOneBurst ? { periods: ['1m', '1h'], hasRhythm: false } : undefined;
};
