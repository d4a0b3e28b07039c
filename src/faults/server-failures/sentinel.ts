/** The kinds of failover under Redis Sentinel. */

import type { Millis } from '../../model/time.ts';
import { SENTINEL_NAMES } from '../../model/topology.ts';
import {
  COMMON_FAILOVERS,
  type Failovers,
  impossible,
  PATIENT_SERVERS,
  slowElection,
} from './failover.ts';
import { delayed, FREEZE_PRIMARY, heal, inject, KILL_PRIMARY, promotion } from './steps.ts';

/** The sentinels need about one more second to agree on the failure and to promote a replica. */
const SLOW_FAILURE_TIMEOUT: Millis = 14_000;
/** Clients get this long to notice the death of one sentinel, and to turn to the next. */
const BETWEEN_DEATHS: Millis = 1_000;
const WITHOUT_SENTINELS: Millis = 4_000;
const CALM_AFTER_RETURN: Millis = 3_000;

const deaths = SENTINEL_NAMES.map((name, index) => {
  const death = inject(`kill-${name}`, { kind: 'kill', nodes: name });
  return index === 0 ? death : delayed(BETWEEN_DEATHS, death);
});

const { killed, frozen, vanished, planned, twice } = COMMON_FAILOVERS;

export const SENTINEL_FAILOVERS: Failovers = {
  killed: { ...killed, servers: PATIENT_SERVERS },
  'slow-election': slowElection(SLOW_FAILURE_TIMEOUT),
  demoted: impossible(
    'Sentinel closes the connections of a demoted primary; --on managed tries it',
  ),
  frozen: { ...frozen, servers: PATIENT_SERVERS },
  'frozen-with-sentinel': {
    servers: PATIENT_SERVERS,
    steps: [
      inject('freeze', { ...FREEZE_PRIMARY, nodes: ['primary', SENTINEL_NAMES[0]] }),
      promotion(),
    ],
  },
  vanished: { ...vanished, servers: PATIENT_SERVERS },
  'sentinels-restart': {
    servers: PATIENT_SERVERS,
    steps: [
      ...deaths,
      delayed(WITHOUT_SENTINELS, heal('return', ...deaths.map(({ name }) => name))),
      delayed(CALM_AFTER_RETURN, inject('kill', KILL_PRIMARY)),
      promotion(),
    ],
  },
  'subscription-killed': impossible(
    'subscriptions are on the primary here, and the test already kills that',
  ),
  planned: { ...planned, servers: PATIENT_SERVERS },
  twice: { ...twice, servers: PATIENT_SERVERS },
};
