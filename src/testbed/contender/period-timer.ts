/**
 * The timer of a contender whose work is due once in each period. It fires as cron does, with an
 * offset of its own.
 */
import {
  LONGEST_AWAITED_PERIOD,
  type Period,
  periodOf,
  startOfPeriod,
} from '../../model/period.ts';
import type { Millis } from '../../model/time.ts';

/**
 * The time from `wallClock` until the timer fires. A run cannot wait for a long period to begin, so
 * then the first tick comes after the offset.
 */
export const untilTick = (
  period: Period,
  offset: Millis,
  wallClock: Millis,
  isFirst: boolean,
): Millis => {
  if (isFirst && period.length > LONGEST_AWAITED_PERIOD) return offset;
  return startOfPeriod(periodOf(wallClock - offset, period) + 1, period) + offset - wallClock;
};
