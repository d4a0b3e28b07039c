/**
 * Every fault that ZooKeepers, Consuls and a Redis Cluster can show, on real ones: it is proved,
 * and healed.
 */
// @module-tag nightly
// @sample on cluster, in local mode
import { it } from 'vitest';
import { hasServersFor } from '../locks/built-in/has-servers.fixture.ts';
import type { FaultSpec } from '../model/scenario.ts';
import type { TopologyKind } from '../model/topology.ts';
import { withCluster } from '../servers/cluster.fixture.ts';
import { COMMON_FAULTS, expectProvedAndHealed } from './proved-and-healed.fixture.ts';

const FAULTS = {
  zookeeper: [...COMMON_FAULTS, { kind: 'isolate' }, { kind: 'isolate-primary' }],
  consul: [...COMMON_FAULTS, { kind: 'throttle', share: 0.1 }],
  cluster: [
    ...COMMON_FAULTS,
    { kind: 'throttle', share: 0.1 },
    { kind: 'cut-replication' },
    { kind: 'planned-failover' },
  ],
} as const satisfies Readonly<Partial<Record<TopologyKind, readonly FaultSpec[]>>>;

it.for(['zookeeper', 'consul', 'cluster'] as const)(
  'on %s, in local mode',
  async (kind, { skip }) => {
    skip(!hasServersFor(kind), 'this machine has no such servers');
    await withCluster(
      'local',
      { topologies: [kind], apart: [], processControls: true },
      async (cluster) => {
        await expectProvedAndHealed(cluster, 'a replica', FAULTS[kind]);
      },
    );
  },
);
