/**
 * Lists the layout of each kind of server. Planning and reports read the layouts without loading
 * any client library. The order here is the order in which lists and messages show the kinds.
 */

import { consul } from './kinds/consul/layout.ts';
import { etcd } from './kinds/etcd/layout.ts';
import { kubernetes } from './kinds/kubernetes/layout.ts';
import { mongodb } from './kinds/mongodb/layout.ts';
import { mysql } from './kinds/mysql/layout.ts';
import { other } from './kinds/other/layout.ts';
import { postgresql } from './kinds/postgresql/layout.ts';
import { redis } from './kinds/redis/layout.ts';
import { redisCluster } from './kinds/redis-cluster/layout.ts';
import { zookeeper } from './kinds/zookeeper/layout.ts';

export const LAYOUTS = [
  redis,
  redisCluster,
  etcd,
  postgresql,
  zookeeper,
  consul,
  kubernetes,
  mysql,
  mongodb,
  other,
] as const;
