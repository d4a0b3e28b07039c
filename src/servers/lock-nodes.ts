/** Finds the servers of a plan on which the lock's keys may lie. */
import { ARRANGEMENTS, KEY_STORING_ROLES } from '../model/topology.ts';
import { mayStore, shardsOf } from './kinds/redis-cluster/shards.ts';
import type { LockKeySpec } from './links/proxy/lock-keys.ts';
import type { ClusterPlan } from './runtime/plan.ts';

/** The primary and the replica of `--data`. Empty unless that server fails over in this run. */
export const replicatedDataNodesOf = ({ nodes, dataTopology }: ClusterPlan): string[] => {
  const roles = dataTopology ? ARRANGEMENTS[dataTopology].roles : [];
  return nodes.filter(({ role }) => roles.includes(role)).map(({ name }) => name);
};

/**
 * These are all servers that store keys, except for those of `--data`, and for the shards of a Redis
 * Cluster that cannot have one of `keys`. Without `keys`, the lock is taken to use `LOCK_KEY`. If a
 * Redis of the user's stack fails over, they are only that server and its replica.
 */
export const lockNodesOf = (plan: ClusterPlan, keys: LockKeySpec | undefined): string[] => {
  const ofOtherShards = shardsOf(plan.nodes).flatMap((shard, index) => {
    const isRelated = keys
      ? keys.mode === 'recovery' || keys.isLockUnknown || mayStore(shard, keys)
      : index === 0;
    return isRelated ? [] : shard.nodes;
  });
  const besideReplicated = plan.replicatedServer
    ? plan.nodes.filter(({ role }) => role === 'other').map(({ name }) => name)
    : [];
  const unrelatedNodes = [...ofOtherShards, ...replicatedDataNodesOf(plan), ...besideReplicated];
  return [...plan.nodes, ...plan.externalNodes]
    .filter(({ name, role }) => KEY_STORING_ROLES.includes(role) && !unrelatedNodes.includes(name))
    .map(({ name }) => name);
};
