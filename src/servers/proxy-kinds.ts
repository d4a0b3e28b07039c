/**
 * Tells the proxy (the relay that records clients' requests) how to read each kind of server: it maps
 * a server's role to the code that parses its protocol and watches its keys. This table is kept
 * apart from `kinds.ts`, so that the proxy's thread has few modules to load.
 */

import { consulProxy } from './kinds/consul/proxy.ts';
import { etcdProxy } from './kinds/etcd/proxy.ts';
import { openPostgresProxy } from './kinds/postgresql/proxy/postgres-proxy.ts';
import { openRedisProxy } from './kinds/redis/proxy/redis-proxy.ts';
import { zookeeperProxy } from './kinds/zookeeper/proxy.ts';
import type { KindProxies } from './links/proxy/proxy-host.ts';
import { openRecognisedProxy } from './recognised-proxy.ts';

/** For a role that is missing here, the proxy records only when bytes were sent, and how many. */
export const KIND_PROXIES: KindProxies = {
  independent: openRedisProxy,
  primary: openRedisProxy,
  replica: openRedisProxy,
  shard: openRedisProxy,
  'shard-replica': openRedisProxy,

  database: openPostgresProxy,
  standby: openPostgresProxy,
  pooled: openPostgresProxy,

  other: openRecognisedProxy,
  member: etcdProxy,
  'lone-member': etcdProxy,
  peer: consulProxy,
  'lone-peer': consulProxy,
  voter: zookeeperProxy,
  'lone-voter': zookeeperProxy,
};
