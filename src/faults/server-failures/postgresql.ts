/** The kinds of failover of PostgreSQL, whose one address moves when the standby is promoted. */

import type { Step } from '../../model/scenario.ts';
import type { Millis } from '../../model/time.ts';
import { type Failover, type Failovers, impossible, LONG_GAP } from './failover.ts';
import {
  delayed,
  FREEZE_PRIMARY,
  HAND_OVER,
  heal,
  inject,
  KILL_PRIMARY,
  promotion,
  VANISH_PRIMARY,
} from './steps.ts';

const USUAL_GAP: Millis = 2_000;
/** Clients get this long to connect to the read-only server, as they do while DNS still names it. */
const STALE_ADDRESS: Millis = 5_000;

/** Nothing monitors the primary, so the test promotes the standby, as Patroni or a provider would. */
const promotedAfter = (gap: Millis, ...failure: Step[]): Failover => ({
  servers: { synchronous: true },
  steps: [...failure, delayed(gap, inject('takeover', HAND_OVER)), promotion()],
});

export const POSTGRESQL_FAILOVERS: Failovers = {
  killed: promotedAfter(USUAL_GAP, inject('kill', KILL_PRIMARY)),
  'slow-election': promotedAfter(LONG_GAP, inject('kill', { ...KILL_PRIMARY, how: 'hang' })),
  demoted: promotedAfter(
    STALE_ADDRESS,
    inject('stop', { ...KILL_PRIMARY, how: 'stop', returns: 'read-only' }),
    heal('return', 'stop'),
  ),
  frozen: promotedAfter(USUAL_GAP, inject('freeze', FREEZE_PRIMARY)),
  vanished: promotedAfter(USUAL_GAP, inject('vanish', VANISH_PRIMARY)),
  twice: impossible('PostgreSQL has only one standby here'),
};
