/** Every fault that a PostgreSQL can show, on a real one: it is proved, and healed. */
// @module-tag nightly
// @sample in local mode
import { it } from 'vitest';
import type { FaultSpec } from '../model/scenario.ts';
import { MODES, withCluster } from '../servers/cluster.fixture.ts';
import { COMMON_FAULTS, expectProvedAndHealed } from './proved-and-healed.fixture.ts';

const FAULTS: readonly FaultSpec[] = [
  ...COMMON_FAULTS,
  { kind: 'isolate' },
  { kind: 'throttle', share: 0.1 },
  { kind: 'kill', how: 'stop' },
  { kind: 'cut-replication' },
  { kind: 'isolate-primary' },
  { kind: 'planned-failover' },
  { kind: 'kill', returns: 'read-only' },
];

it.each(MODES)('in %s mode', async (mode) => {
  await withCluster(
    mode,
    { topologies: ['postgresql'], apart: [], processControls: true },
    async (cluster) => {
      await expectProvedAndHealed(cluster, 'postgres-1', FAULTS);
    },
  );
});
