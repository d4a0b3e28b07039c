/** The roles and arrangements of each kind of server, in the order of lists and messages. */

import { consul } from './consul/layout.ts';
import { etcd } from './etcd/layout.ts';
import { kubernetes } from './kubernetes/layout.ts';
import { other } from './other/layout.ts';
import { postgresql } from './postgresql/layout.ts';
import { redis } from './redis/layout.ts';
import { redisCluster } from './redis-cluster/layout.ts';
import { zookeeper } from './zookeeper/layout.ts';

export const LAYOUTS = [redis, redisCluster, etcd, postgresql, zookeeper, consul, kubernetes, other] as const;
