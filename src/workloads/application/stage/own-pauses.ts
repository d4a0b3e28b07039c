/**
 * Notices when this process stands still. Calls to the work address wait meanwhile, and their holds
 * are recorded late.
 */

import type { Gap } from '../../../model/event.ts';
import { every } from '../../../model/ticks.ts';
import { type Clock, type Millis, type Nanos, nanos } from '../../../model/time.ts';
import { ownCpuTime } from '../../../servers/runtime/processor-time.ts';

const LOOK_EVERY: Millis = 200;
const SHORTEST: Nanos = nanos(1_000);

/** Ends when disposed of. */
export const watchOwnPauses = (clock: Clock, record: (gap: Gap) => void): Disposable => {
  let last = { at: clock.now(), cpu: ownCpuTime() };
  return every(LOOK_EVERY, () => {
    const at = clock.now();
    const cpu = ownCpuTime();
    if (at - last.at > SHORTEST) {
      record({ type: 'gap', from: last.at, to: at, cpu: cpu - last.cpu });
    }
    last = { at, cpu };
  });
};
