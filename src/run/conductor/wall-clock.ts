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
 * paused there, and the reading is repeated.
 */
const LONGEST_READING: Nanos = millisToNanos(5);

/** Calls `onJump` with the size of each jump beyond the tolerance. Ends when disposed of. */
export const watchWallClock = (clock: Clock, onJump: (by: Millis) => void): Disposable => {
  const readOffset = (): Millis => {
    const before = clock.now();
    const wall = clock.wall();
    const after = clock.now();
    return after - before > LONGEST_READING ? readOffset() : wall - nanosToMillis(after);
  };
  let lastOffset = readOffset();
  return every(LOOK_EVERY, () => {
    const offset = readOffset();
    if (Math.abs(offset - lastOffset) <= TOLERANCE) return;
    onJump(offset - lastOffset);
    lastOffset = offset;
  });
};
