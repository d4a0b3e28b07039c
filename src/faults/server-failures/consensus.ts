/** The kinds of failover of etcd, ZooKeeper and Consul, whose three servers elect a leader. */

import type { Step } from '../../model/scenario.ts';
import type { Millis } from '../../model/time.ts';
import { type Failover, type Failovers, LONG_GAP } from './failover.ts';
import {
  afterSessions,
  delayed,
  FREEZE_PRIMARY,
  heal,
  inject,
  KILL_PRIMARY,
  promotion,
  workingPrimary,
} from './steps.ts';

/** A restarted server gets this long to catch up, before the next one stops. */
const BETWEEN_RESTARTS: Millis = 3_000;
/** A client begins its retries only when its session is over, so the outage must outlast both. */
const TIME_FOR_RETRIES: Millis = 30_000;

const KILL_USED_SERVER = inject('kill', { kind: 'kill', nodes: 'a used node' });

const rollingRestartOf = (kind: string): Failover => ({
  steps: [1, 2, 3].flatMap((number): Step[] => {
    const stop = inject(`stop-${number}`, {
      kind: 'kill',
      nodes: `${kind}-${number}`,
      how: 'stop',
    });
    return [
      number === 1 ? stop : delayed(BETWEEN_RESTARTS, stop),
      heal(`return-${number}`, stop.name),
      workingPrimary(`election-${number}`),
    ];
  }),
});

/** @param kind the servers are called so, followed by their number */
export const consensusFailoversOf = (kind: string): Failovers => ({
  'leader-killed': { steps: [inject('kill', KILL_PRIMARY), promotion()] },
  'leader-frozen': { steps: [inject('freeze', FREEZE_PRIMARY), promotion()] },
  'member-killed': { steps: [KILL_USED_SERVER, workingPrimary()] },
  'rolling-restart': rollingRestartOf(kind),
  'quorum-lost': {
    steps: [
      inject('kill', { kind: 'kill', nodes: 'majority' }),
      afterSessions({ plus: TIME_FOR_RETRIES }, heal('return', 'kill')),
      workingPrimary(),
    ],
  },
});

const withReturn = (failure: Step, ...election: Step[]): Failover => ({
  steps: [
    failure,
    ...election,
    delayed(LONG_GAP, heal('return', failure.name)),
    workingPrimary('election'),
  ],
});

/**
 * A client of Consul knows only its own agent, and cannot work without it. Any server may be that
 * agent, even the leader, so each one comes back.
 */
export const CONSUL_FAILOVERS: Failovers = {
  ...consensusFailoversOf('consul'),
  'leader-killed': withReturn(inject('kill', KILL_PRIMARY), promotion()),
  'leader-frozen': withReturn(inject('freeze', FREEZE_PRIMARY), promotion()),
  'member-killed': withReturn(KILL_USED_SERVER),
};
