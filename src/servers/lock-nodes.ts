/** Finds the servers of a plan on which the lock's keys may lie. */
import { KEY_STORING_ROLES } from '../model/topology.ts';
import { mayStore, shardsOf } from './kinds/redis-cluster/shards.ts';
import type { LockKeySpec } from './links/proxy/lock-keys.ts';
import type { ClusterPlan } from './runtime/plan.ts';

/**
 * These are all servers that store keys, except for the shards of a Redis Cluster that cannot have
 * one of `keys`. Without `keys`, the lock is taken to use `LOCK_KEY`.
 */
export const lockNodesOf = (plan: ClusterPlan, keys: LockKeySpec | undefined): string[] => {
  const unrelatedNodes = shardsOf(plan.nodes).flatMap((shard, index) => {
    const isRelated = keys
      ? keys.mode === 'recovery' || keys.isLockUnknown || mayStore(shard, keys)
      : index === 0;
    return isRelated ? [] : shard.nodes;
  });
  return [...plan.nodes, ...plan.externalNodes]
    .filter(({ name, role }) => KEY_STORING_ROLES.includes(role) && !unrelatedNodes.includes(name))
    .map(({ name }) => name);
};
