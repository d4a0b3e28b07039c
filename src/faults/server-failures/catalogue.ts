/** Says how each kind of failover is played on each topology, or why it is not. */

import type { FailoverId } from '../../model/failovers.ts';
import { hasAbility, type TopologyKind } from '../../model/topology.ts';
import { CLUSTER_FAILOVERS } from './cluster.ts';
import type { Failover, Failovers, NotPlayed } from './failover.ts';
import { MANAGED_FAILOVERS } from './managed.ts';
import { SENTINEL_FAILOVERS } from './sentinel.ts';

const FAILOVERS_BY_TOPOLOGY: Readonly<Partial<Record<TopologyKind, Failovers>>> = {
  managed: MANAGED_FAILOVERS,
  sentinel: SENTINEL_FAILOVERS,
  cluster: CLUSTER_FAILOVERS,
};

const WITH_REPLICAS = '--on managed, --on sentinel or --on cluster';

export const failoverOn = (id: FailoverId, topology: TopologyKind): Failover | NotPlayed =>
  FAILOVERS_BY_TOPOLOGY[topology]?.[id] ?? {
    whyNot: hasAbility(topology, 'redis')
      ? `there is no replica that could take over; try ${WITH_REPLICAS}`
      : `the test plays these failovers only on Redis, with ${WITH_REPLICAS}`,
  };
