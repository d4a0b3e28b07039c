/** The kinds of failover in Redis Cluster. */

import { COMMON_FAILOVERS, type Failovers, NO_SENTINELS } from './failover.ts';

const NOT_PLAYED = { whyNot: 'the test does not play it on Redis Cluster' };

export const CLUSTER_FAILOVERS: Failovers = {
  ...COMMON_FAILOVERS,
  'slow-election': NOT_PLAYED,
  demoted: {
    whyNot: 'in Redis Cluster, a demoted primary redirects its clients; --on managed tries it',
  },
  'frozen-with-sentinel': NO_SENTINELS,
  'sentinels-restart': NO_SENTINELS,
  'subscription-killed': NOT_PLAYED,
};
