/** Says how late a job may rightly be after a long outage. */

import { type Millis, nanosToMillis } from '../../model/time.ts';
import type { RunState } from '../run-state.ts';

/**
 * A queue that doubles the pause after each failed attempt may wait for as long again as the outage
 * has lasted. In any other kind of failover, that is well within the usual deadline, so this is zero.
 */
export const longestBackOffIn = ({ begin, rollCall: { afterFailover } }: RunState): Millis =>
  begin.failover === 'long-outage' && afterFailover
    ? Math.ceil(nanosToMillis(afterFailover.readyAt - afterFailover.faultAt))
    : 0;
