/** The kinds of failover in Redis Cluster. */

import type { Millis } from '../../model/time.ts';
import {
  COMMON_FAILOVERS,
  type Failover,
  type Failovers,
  impossible,
  NO_SENTINELS,
  PATIENT_SERVERS,
  slowElection,
} from './failover.ts';
import { inject, workingPrimary } from './steps.ts';

const SHARD_NUMBERS = [1, 2, 3];
/** The nodes need about three more seconds to agree on the failure and to vote. */
const SLOW_FAILURE_TIMEOUT: Millis = 12_000;

/** One shard follows the other, because an election needs the votes of both other primaries. */
const onEachUsedShard = ({ steps }: Failover): Failover => ({
  servers: PATIENT_SERVERS,
  steps: SHARD_NUMBERS.flatMap((shard) =>
    steps.map((step) => ({
      ...step,
      name: shard === 1 ? step.name : `${step.name}-${shard}`,
      shard,
    })),
  ),
});

const { killed, frozen, vanished, planned, twice } = COMMON_FAILOVERS;

export const CLUSTER_FAILOVERS: Failovers = {
  killed: onEachUsedShard(killed),
  'slow-election': slowElection(SLOW_FAILURE_TIMEOUT),
  demoted: impossible(
    'in Redis Cluster, a demoted primary redirects its clients; --on managed tries it',
  ),
  frozen: onEachUsedShard(frozen),
  'frozen-with-sentinel': NO_SENTINELS,
  vanished: onEachUsedShard(vanished),
  'sentinels-restart': NO_SENTINELS,
  'subscription-killed': {
    servers: PATIENT_SERVERS,
    steps: [inject('kill', { kind: 'kill', nodes: 'a subscribed node' }), workingPrimary()],
  },
  planned: onEachUsedShard(planned),
  twice: { ...twice, servers: PATIENT_SERVERS },
};
