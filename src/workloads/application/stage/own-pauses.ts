/**
 * Notices when the test's own process stands still for over a second, for example on an overloaded
 * machine, and records that as a gap. This process answers an application's calls to the work
 * address. During a gap they wait, and are recorded late, so the judge must know of it in order not
 * to blame the lock.
 */

import type { Gap } from '../../../model/stored/contender-lines.ts';
import { every } from '../../../model/ticks.ts';
import { type Clock, type Millis, millisToNanos, type Nanos } from '../../../model/time.ts';
import { ownCpuTime } from '../../../servers/runtime/processor-time.ts';

const CHECK_INTERVAL: Millis = 200;
const SHORTEST_GAP: Nanos = millisToNanos(1_000);

/** Calls `record` after each gap, until the result is disposed of. */
export const watchOwnPauses = (clock: Clock, record: (gap: Gap) => void): Disposable => {
  let last = { at: clock.now(), cpu: ownCpuTime() };
  return every(CHECK_INTERVAL, () => {
    const at = clock.now();
    const cpu = ownCpuTime();
    if (at - last.at > SHORTEST_GAP) {
      record({ type: 'gap', from: last.at, to: at, cpu: cpu - last.cpu });
    }
    last = { at, cpu };
  });
};
