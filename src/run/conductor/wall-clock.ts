/**
 * Notices when this machine's wall clock jumps against its monotonic clock, as it does when a
 * laptop is suspended or NTP steps the time. Servers expire keys by the wall clock, so an overlap
 * after such a jump is not the lock's fault, and the history must record it.
 */

import { every } from '../../model/ticks.ts';
import {
  type Clock,
  type Millis,
  millisToNanos,
  type Nanos,
  nanosToMillis,
} from '../../model/time.ts';

const LOOK_EVERY: Millis = 200;
const TOLERANCE: Millis = 50;
/**
 * The two clocks are read one after the other. If more time than this lies between, the process was
 * paused there.
 */
const LONGEST_READING: Nanos = millisToNanos(5);

/** Calls `moved` with the difference whenever it is more than 50 ms. Ends when disposed of. */
export const watchWallClock = (clock: Clock, moved: (by: Millis) => void): Disposable => {
  const difference = (): Millis => {
    const before = clock.now();
    const wall = clock.wall();
    const after = clock.now();
    return after - before > LONGEST_READING ? difference() : wall - nanosToMillis(after);
  };
  let last = difference();
  return every(LOOK_EVERY, () => {
    const now = difference();
    if (Math.abs(now - last) <= TOLERANCE) return;
    moved(now - last);
    last = now;
  });
};
