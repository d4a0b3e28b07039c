/** The form of a kind of failover, and the kinds that any Redis with a replica can go through. */

import type { FailoverId } from '../../model/failovers.ts';
import type { UntriedReason } from '../../model/recovery.ts';
import type { Servers, Step } from '../../model/scenario.ts';
import type { Millis } from '../../model/time.ts';
import {
  delayed,
  demotion,
  FREEZE_PRIMARY,
  HAND_OVER,
  heal,
  inject,
  KILL_PRIMARY,
  promotion,
  VANISH_PRIMARY,
} from './steps.ts';

/**
 * The steps need no holder, and cut no replication. They end when the new primary is ready, and an
 * old primary that still runs has become a replica. A failed primary stays dead or frozen.
 */
export interface Failover {
  readonly steps: readonly Step[];
  readonly servers?: Servers;
  /** How long an instance may stay idle after the steps. Default: `STUCK_AFTER`. */
  readonly stuckAfter?: Millis;
}

export interface NotPlayed {
  /** A clause for the user. */
  readonly whyNot: string;
  /** Default: `unsupported`. */
  readonly reason?: UntriedReason;
}

export const impossible = (whyNot: string): NotPlayed => ({ whyNot, reason: 'impossible' });

/** What each kind of failover is on one topology. A kind that means nothing there is absent. */
export type Failovers = Readonly<Partial<Record<FailoverId, Failover | NotPlayed>>>;

/** A time without a working server that outlasts the retries of many clients. */
export const LONG_GAP: Millis = 15_000;

/** With the one second of the compose file, a busy machine could cause a failover by itself. */
export const PATIENT_SERVERS: Servers = { promoteAfter: 3_000 };

/** Clients get this long to settle on the new primary before that fails too. */
const CALM_BETWEEN_FAILOVERS: Millis = 5_000;

export const COMMON_FAILOVERS = {
  killed: { steps: [inject('kill', KILL_PRIMARY), promotion()] },
  frozen: { steps: [inject('freeze', FREEZE_PRIMARY), promotion()] },
  vanished: { steps: [inject('vanish', VANISH_PRIMARY), promotion()] },
  planned: { steps: [inject('handover', HAND_OVER), promotion(), demotion()] },
  twice: {
    steps: [
      inject('kill', KILL_PRIMARY),
      promotion(),
      heal('return', 'kill'),
      demotion(),
      delayed(CALM_BETWEEN_FAILOVERS, inject('second-kill', KILL_PRIMARY)),
      promotion('second-promotion'),
    ],
  },
} as const satisfies Failovers;

/**
 * A busy primary dies with commands in flight, which some clients then await for ever. The test's
 * light load would seldom have any, so here the primary hangs first.
 */
export const slowElection = (promoteAfter: Millis): Failover => ({
  servers: { promoteAfter },
  steps: [inject('kill', { ...KILL_PRIMARY, how: 'hang' }), promotion()],
});

export const NO_SENTINELS = impossible('these servers have no sentinels; --on sentinel tries it');
