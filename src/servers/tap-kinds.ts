/**
 * The servers whose protocol the tap reads, or whose keys it watches. It is apart from `kinds.ts`,
 * so that the tap's thread loads little.
 */

import { consulTap } from './kinds/consul/tap.ts';
import { etcdTap } from './kinds/etcd/tap.ts';
import { openPostgresTap } from './kinds/postgresql/tap/postgres-tap.ts';
import { openRedisTap } from './kinds/redis/tap/redis-tap.ts';
import { zookeeperTap } from './kinds/zookeeper/tap.ts';
import type { KindTaps } from './links/tap/tap-host.ts';
import { openRecognisedTap } from './recognised-tap.ts';

/** By role. The tap counts bursts on all other servers. */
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
