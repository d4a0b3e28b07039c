/**
 * The timer of a contender whose job is due once in each period. It fires as cron does, at the
 * start of each period plus an offset. For example, with a period of 1 s and an offset of 200 ms,
 * it fires at 0.2 s, 1.2 s and so on. Different offsets imitate machines whose timers fire late.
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
 * with a long period the first tick waits only for the offset.
 */
export const untilTick = (
  period: Period,
  offset: Millis,
  wallClock: Millis,
  isFirst: boolean,
): Millis => {
  if (isFirst && period.length > LONGEST_AWAITED_PERIOD) return offset;
  // Periods are numbered. At 1.1 s in the example above, the last tick was that of period 0.
  const periodOfLastTick = periodOf(wallClock - offset, period);
  const nextTick = startOfPeriod(periodOfLastTick + 1, period) + offset;
  return nextTick - wallClock;
};
