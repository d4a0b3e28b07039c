/**
 * The registry of the kinds of server. It finds the kind for a `NodeRole`, so that other code can
 * start or inspect any server in the same way.
 */
import { ARRANGEMENTS, type NodeRole, type TopologyKind } from '../model/topology.ts';
import type { ClientSupport, ConnectedKind, ServerKind, StartedKind } from './kind.ts';
import { consul } from './kinds/consul/kind.ts';
import { etcd } from './kinds/etcd/kind.ts';
import { kubernetes } from './kinds/kubernetes/kind.ts';
import { mongodb } from './kinds/mongodb/kind.ts';
import { mysql } from './kinds/mysql/kind.ts';
import { other } from './kinds/other/kind.ts';
import { postgresql } from './kinds/postgresql/kind.ts';
import { pgbouncer } from './kinds/postgresql/pgbouncer.ts';
import { redis } from './kinds/redis/kind.ts';
import { redisCluster } from './kinds/redis-cluster/kind.ts';
import { zookeeper } from './kinds/zookeeper/kind.ts';

/** The kinds of server that start without a command from the user. */
export const KINDS: readonly ServerKind[] = [
  redis,
  redisCluster,
  etcd,
  postgresql,
  pgbouncer,
  zookeeper,
  consul,
  ...kubernetes,
  mysql,
  mongodb,
];

const BY_ROLE: Readonly<Partial<Record<NodeRole, ConnectedKind>>> = Object.fromEntries(
  [...KINDS, other].flatMap((kind) => kind.roles.map((role) => [role, kind] as const)),
);

export const kindsOf = (roles: readonly NodeRole[]): readonly ServerKind[] =>
  KINDS.filter((kind) => kind.roles.some((role) => roles.includes(role)));

/** Like `kindsOf`, but includes the kind `other`, whose servers a command of the user starts. */
export const startedKindsOf = (roles: readonly NodeRole[]): readonly StartedKind[] => [
  ...kindsOf(roles),
  ...(other.roles.some((role) => roles.includes(role)) ? [other] : []),
];

/** Each role belongs to exactly one kind, as a test ensures. */
export const kindOf = (role: NodeRole): ConnectedKind => BY_ROLE[role] as ConnectedKind;

/**
 * How the user's own clients reach the servers of a topology. Undefined if custom locks are not
 * supported there.
 */
export const clientsOf = (topology: TopologyKind): ClientSupport | undefined => {
  const [role] = ARRANGEMENTS[topology].roles;
  return role && kindOf(role).clients;
};
