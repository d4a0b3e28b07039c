/**
 * A fresh etcd, ZooKeeper or Consul always gives out the same first fencing tokens. If the serial
 * orders each get fresh servers, they would then agree on the stored token, and any trial with a
 * refused attempt would seem to have a wrong one. So each such run begins at another number.
 */

import type { Cluster } from '../../../../servers/cluster.ts';

/** The repeats of an order follow each other closely, so the numbers may come round again. */
const MOST_SKIPPED = 32;
let earlierRuns = 0;

export const varyTokens = async ({ lockNodes: [node] }: Cluster): Promise<void> => {
  earlierRuns += 1;
  for (let left = earlierRuns % MOST_SKIPPED; left > 0; left -= 1) {
    await node?.server.skipToken?.();
  }
};
