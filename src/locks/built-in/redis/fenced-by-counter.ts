/**
 * Variants of the built-in Redis locks that hand out fencing tokens. The tokens come from a counter
 * on the same Redis, which is incremented in the script that sets the key. If Redis loses the
 * counter, tokens repeat.
 */

import type { LockContext, LockDefinition } from '../../../model/lock.ts';
import { cluster, connectCluster } from './cluster.ts';
import { onePrimaryLock } from './one-primary.ts';
import { counterOf } from './quorum-counter.ts';
import type { RedisNode } from './redis-node.ts';
import { connectSingle, single } from './single.ts';

const fencedByCounter = (
  lock: LockDefinition,
  connect: (context: LockContext) => RedisNode,
): LockDefinition => ({
  ...lock,
  name: `${lock.name}-fenced`,
  sentence: `As ${lock.name}, and each grant comes with a fencing token: the next number of a counter on the same Redis.`,
  fenced: true,
  permanentKeys: (key) => [counterOf(key)],
  connect(context) {
    const node = connect(context);
    return onePrimaryLock(node, context, {
      ask: (key, token) => node.setAndCount(key, token, context.ttl, counterOf(key)),
    });
  },
});

export const singleFenced = fencedByCounter(single, connectSingle);
export const clusterFenced = fencedByCounter(cluster, connectCluster);
