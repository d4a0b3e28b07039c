/** Lists the locks that come with redlock-chaos. */

import type { LockDefinition } from '../../model/lock.ts';
import { alwaysGranted } from './always-granted.ts';
import { BROKEN_CONSUL, consul } from './consul/consul.ts';
import { etcd } from './etcd/etcd.ts';
import { BROKEN_ETCD, etcdQueue } from './etcd/etcd-queue.ts';
import { etcdService } from './etcd/etcd-service.ts';
import { postgresLease, postgresOwner } from './postgresql/postgres-lease.ts';
import { postgresRow, postgresRowAutocommit } from './postgresql/postgres-row.ts';
import { postgresSession, postgresSessionReconnected } from './postgresql/postgres-session.ts';
import { postgresVersion, postgresVersionUnchecked } from './postgresql/postgres-version.ts';
import { BROKEN_REDLOCKS } from './redis/broken-redlocks.ts';
import { BROKEN_SINGLES } from './redis/broken-single.ts';
import { cluster } from './redis/cluster.ts';
import { clusterFenced, singleFenced } from './redis/fenced-by-counter.ts';
import { BROKEN_ELECTIONS, election } from './redis/promises/election.ts';
import { oncePerPeriod, oncePerPeriodReleased } from './redis/promises/once-per-period.ts';
import { readWrite, readWriteBlindWriter } from './redis/promises/read-write.ts';
import { reentrant, reentrantInnerRelease } from './redis/promises/reentrant.ts';
import { BROKEN_SEMAPHORES, semaphore } from './redis/promises/semaphore.ts';
import { redlock, redlockFenced, redlockReacquire } from './redis/redlock.ts';
import { sentinel, sentinelAbandonedRenewal } from './redis/sentinel.ts';
import { managed, single } from './redis/single.ts';
import { BROKEN_ZOOKEEPER, zookeeper } from './zookeeper/zookeeper.ts';
import { zookeeperPlainDelete } from './zookeeper/zookeeper-one-node.ts';

export const SOUND_LOCKS: readonly LockDefinition[] = [
  single,
  singleFenced,
  sentinel,
  managed,
  cluster,
  clusterFenced,
  redlock,
  redlockFenced,
  redlockReacquire,
  etcd,
  etcdQueue,
  etcdService,
  postgresSession,
  postgresLease,
  postgresRow,
  postgresVersion,
  zookeeper,
  consul,
  semaphore,
  readWrite,
  oncePerPeriod,
  election,
  reentrant,
];
export const BROKEN_LOCKS: readonly LockDefinition[] = [
  alwaysGranted,
  ...BROKEN_REDLOCKS,
  ...BROKEN_SINGLES,
  sentinelAbandonedRenewal,
  ...BROKEN_ETCD,
  postgresSessionReconnected,
  postgresOwner,
  postgresRowAutocommit,
  postgresVersionUnchecked,
  ...BROKEN_ZOOKEEPER,
  zookeeperPlainDelete,
  ...BROKEN_CONSUL,
  ...BROKEN_SEMAPHORES,
  readWriteBlindWriter,
  oncePerPeriodReleased,
  ...BROKEN_ELECTIONS,
  reentrantInnerRelease,
];

export const LOCKS: readonly LockDefinition[] = [...SOUND_LOCKS, ...BROKEN_LOCKS];
