/**
 * Tells the proxy how to read each kind of server. This table is kept apart from `kinds.ts`, so
 * that the proxy's thread has few modules to load.
 */

import { consulProxy } from './kinds/consul/proxy.ts';
import { etcdProxy } from './kinds/etcd/proxy.ts';
import { openPostgresProxy } from './kinds/postgresql/proxy/postgres-proxy.ts';
import { openRedisProxy, openSentinelProxy } from './kinds/redis/proxy/redis-proxy.ts';
import { zookeeperProxy } from './kinds/zookeeper/proxy.ts';
import type { KindProxies } from './links/proxy/proxy-host.ts';
import { openRecognisedProxy } from './recognised-proxy.ts';

/**
 * The keys are the roles of nodes. For a role that is missing here, the proxy records only bursts.
 */
export const KIND_PROXIES: KindProxies = {
  independent: openRedisProxy,
  primary: openRedisProxy,
  replica: openRedisProxy,
  sentinel: openSentinelProxy,
  shard: openRedisProxy,
  'shard-replica': openRedisProxy,
  'other-shard': openRedisProxy,

  database: openPostgresProxy,
  standby: openPostgresProxy,
  pooled: openPostgresProxy,

  'mysql-primary': openRecognisedProxy,
  'mysql-replica': openRecognisedProxy,

  other: openRecognisedProxy,
  member: etcdProxy,
  'lone-member': etcdProxy,
  peer: consulProxy,
  'lone-peer': consulProxy,
  voter: zookeeperProxy,
  'lone-voter': zookeeperProxy,
};
