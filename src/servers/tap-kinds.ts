/**
 * Tells the tap (the relay that records clients' requests) how to read each kind of server: it maps
 * a server's role to the code that parses its protocol and watches its keys. This table is kept
 * apart from `kinds.ts`, so that the tap's thread has few modules to load.
 */

import { consulTap } from './kinds/consul/tap.ts';
import { etcdTap } from './kinds/etcd/tap.ts';
import { openPostgresTap } from './kinds/postgresql/tap/postgres-tap.ts';
import { openRedisTap } from './kinds/redis/tap/redis-tap.ts';
import { zookeeperTap } from './kinds/zookeeper/tap.ts';
import type { KindTaps } from './links/tap/tap-host.ts';
import { openRecognisedTap } from './recognised-tap.ts';

/** For a role that is missing here, the tap records only when bytes were sent, and how many. */
export const KIND_TAPS: KindTaps = {
  independent: openRedisTap,
  primary: openRedisTap,
  replica: openRedisTap,
  shard: openRedisTap,
  'shard-replica': openRedisTap,

  database: openPostgresTap,
  standby: openPostgresTap,
  pooled: openPostgresTap,

  other: openRecognisedTap,
  member: etcdTap,
  'lone-member': etcdTap,
  peer: consulTap,
  'lone-peer': consulTap,
  voter: zookeeperTap,
  'lone-voter': zookeeperTap,
};
