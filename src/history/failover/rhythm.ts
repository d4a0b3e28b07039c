/**
 * Decides from the times of its sightings whether something was done regularly before the fault. The
 * end of an instance's start, or a chore that comes once a minute, must not pass for that: the test
 * would wait for it in vain afterwards.
 */

import { type Millis, millisToNanos, type Nanos } from '../../model/time.ts';
import { BUSY_DELAY, PART_PERIOD, SAME_OCCASION } from '../../model/tolerances.ts';
import type { TimeSpan } from '../time-span.ts';

const FEWEST_OCCASIONS = 3;

export interface WatchedTime extends TimeSpan {
  /** The longest period of a part that is watched. */
  readonly partPeriod: Millis;
}

type Rhythm =
  | { readonly kind: 'regular'; readonly longestPause: Nanos }
  // It may still turn out to be regular, if the test watches for longer.
  | { readonly kind: 'undecided' }
  | { readonly kind: 'irregular' };

/** A busy machine delays a timer, and many loops add the time of their work to their sleep. */
export const longestPauseFor = (period: Millis): Nanos => millisToNanos(period) + BUSY_DELAY;

const pausesIn = (times: readonly Nanos[]): Nanos[] =>
  times.slice(1).map((at, index) => at - (times[index] as Nanos));

/** The last times, between which no pause is longer than this. */
const lastRunOf = (times: readonly Nanos[], longestPause: Nanos): readonly Nanos[] =>
  times.slice(pausesIn(times).findLastIndex((pause) => pause > longestPause) + 1);

export const occasionsIn = (times: readonly Nanos[]): Nanos[] => {
  const occasions: Nanos[] = [];
  for (const at of times) {
    if (at - (occasions.at(-1) ?? Number.NEGATIVE_INFINITY) >= SAME_OCCASION) occasions.push(at);
  }
  return occasions;
};

const usualRhythmOf = (times: readonly Nanos[], calm: WatchedTime): Rhythm | undefined => {
  const { from, to, partPeriod } = calm;
  const limit = longestPauseFor(Math.min(partPeriod, PART_PERIOD));
  const run = lastRunOf(times, limit);
  const last = run.at(-1) ?? from;
  const longestPause = Math.max(0, ...pausesIn(run));
  const hasLasted =
    last - (run[0] ?? from) >= Math.min(millisToNanos(PART_PERIOD), (to - from) / 2);
  const goesOn = to - last <= Math.min(limit, 2 * longestPause + BUSY_DELAY);
  const isRegular = hasLasted && goesOn && occasionsIn(run).length >= FEWEST_OCCASIONS;
  return isRegular ? { kind: 'regular', longestPause } : undefined;
};

/** The user has stated the period, so one repeat after just that time is enough. */
const statedRhythmOf = (times: readonly Nanos[], calm: WatchedTime): Rhythm | undefined => {
  const { to, partPeriod } = calm;
  if (partPeriod <= PART_PERIOD) return undefined;
  const period = millisToNanos(partPeriod);
  const last = times.at(-1) ?? 0;
  const hasRecurred = times.some((at) => Math.abs(last - at - period) <= BUSY_DELAY);
  const isRegular = hasRecurred && to - last <= period + BUSY_DELAY;
  return isRegular ? { kind: 'regular', longestPause: period } : undefined;
};

/** @param times in order */
export const rhythmOf = (times: readonly Nanos[], calm: WatchedTime): Rhythm => {
  const regular = usualRhythmOf(times, calm) ?? statedRhythmOf(times, calm);
  if (regular) return regular;
  const limit = longestPauseFor(calm.partPeriod);
  const run = lastRunOf(times, limit);
  // A real application always does something new, so only what has begun early is waited for.
  const hasBegunEarly = (run[0] ?? calm.to) - calm.from <= limit;
  const mayGoOn = calm.to - (run.at(-1) ?? calm.from) <= limit;
  return { kind: hasBegunEarly && mayGoOn ? 'undecided' : 'irregular' };
};
