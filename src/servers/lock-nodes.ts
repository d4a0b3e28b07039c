/** Finds the servers of a plan on which the lock's keys may lie. */
import { ARRANGEMENTS, KEY_STORING_ROLES } from '../model/topology.ts';
import { mayStore, shardsOf } from './kinds/redis-cluster/shards.ts';
import type { LockKeySpec } from './links/proxy/lock-keys.ts';
import type { ClusterPlan } from './runtime/plan.ts';

/** The primary and the replica of a named server, or else the one node that has its name. */
export const nodesOfServer = (plan: ClusterPlan, server: string): string[] => {
  const topology = plan.namedServers?.find(({ name }) => name === server)?.topology;
  if (!topology) return [server];
  const { roles } = ARRANGEMENTS[topology];
  return plan.nodes.filter(({ role }) => roles.includes(role)).map(({ name }) => name);
};

/**
 * These are all nodes that store keys, except for those of named servers, and for the shards of a
 * Redis Cluster that cannot have one of `keys`. Without `keys`, the lock is taken to use `LOCK_KEY`.
 */
export const lockNodesOf = (plan: ClusterPlan, keys: LockKeySpec | undefined): string[] => {
  const ofOtherShards = shardsOf(plan.nodes).flatMap((shard, index) => {
    const isRelated = keys
      ? keys.mode === 'recovery' || keys.isLockUnknown || mayStore(shard, keys)
      : index === 0;
    return isRelated ? [] : shard.nodes;
  });
  const ofNamedServers = (plan.namedServers ?? []).flatMap(({ name }) => nodesOfServer(plan, name));
  const unrelatedNodes = [...ofOtherShards, ...ofNamedServers];
  return [...plan.nodes, ...plan.externalNodes]
    .filter(({ name, role }) => KEY_STORING_ROLES.includes(role) && !unrelatedNodes.includes(name))
    .map(({ name }) => name);
};
