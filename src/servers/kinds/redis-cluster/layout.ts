/**
 * The layout of Redis Cluster. One primary (`shard`) and its replica store `LOCK_KEY`. The
 * other primaries and replicas serve the remaining hash slots, where an application's keys may lie.
 */
import { defineLayout } from '../../../model/layout.ts';

export const redisCluster = defineLayout({
  roles: {
    shard: { words: ['primary', 'primaries'], storesKeys: true, canLead: true },
    'shard-replica': { words: ['replica', 'replicas'], storesKeys: true, canLead: true },
    'other-shard': {
      words: ['server of other slots', 'servers of other slots'],
      storesKeys: true,
      canLead: true,
    },
  },
  arrangements: {
    cluster: {
      words: 'Redis Cluster',
      roles: ['shard', 'shard-replica', 'other-shard'],
      abilities: ['protocol', 'redis', 'erasure', 'replication', 'succession', 'handover'],
      restartLoses: 'memory',
      // A handover pauses writes, but is forced without that if the primary seems to be gone.
      failover: { servedBy: 'primary', loses: 'latest-writes' },
      grants: 'one',
      needs: 'primary',
    },
  },
  failoverErrors: [{ error: 'MOVED', pattern: /MOVED/ }],
});
