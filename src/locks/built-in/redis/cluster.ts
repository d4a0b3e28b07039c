/**
 * The built-in lock on a Redis Cluster. It is taken with SET NX PX on the master of the key's slot,
 * and released with a script that compares and deletes. The lock is lost if a replica without the
 * key is promoted.
 */

import { Cluster } from 'ioredis';
import type { LockContext, LockDefinition } from '../../../model/lock.ts';
import type { Millis } from '../../../model/time.ts';
import type { Address } from '../../../model/topology.ts';
import { timeOption } from '../options.ts';
import { onePrimaryLock } from './one-primary.ts';
import { LOCK_CONNECTION, RedisNode } from './redis-node.ts';

const OPTIONS = { timeout: timeOption('timeout', 500, 'milliseconds to wait for an answer') };

/**
 * The slot of the hash tag `{lock}`, which all keys of locks contain. So they are on one master,
 * and a script can use several.
 */
const SLOT = 8_718;

const addressIn = (address: Address | undefined): string | undefined =>
  address && `${address.host}:${address.port}`;

export const connectCluster = (
  { servers: { nodes, natMap }, options, clock }: LockContext,
  timeout: Millis = OPTIONS.timeout.read(options),
): RedisNode => {
  // ioredis takes these two of our usual settings for the cluster as a whole, and the rest for each
  // node.
  const { retryStrategy, enableOfflineQueue, ...redisOptions } = LOCK_CONNECTION;
  const cluster = new Cluster(
    nodes.map(({ address }) => address),
    {
      redisOptions,
      natMap: { ...natMap },
      enableOfflineQueue,
      clusterRetryStrategy: retryStrategy,
      // A delay of 0 turns the retries off. A late retry could take the lock after its caller has
      // given up.
      retryDelayOnFailover: 0,
      retryDelayOnClusterDown: 0,
    },
  );
  // The name of the current master, for the record of which server answered. `natMap` translates
  // the addresses that the cluster announces to those of the proxy.
  const currentServerName = (): string => {
    // After a redirection, ioredis stores the announced address instead of the translated one, so
    // both forms are tried.
    const [master = ''] = cluster.slots[SLOT] ?? [];
    return (
      nodes.find(({ address }) => [master, addressIn(natMap[master])].includes(addressIn(address)))
        ?.name ?? 'primary'
    );
  };
  return new RedisNode(cluster, { clock, timeout, currentServerName });
};

export const cluster: LockDefinition = {
  name: 'cluster',
  sentence: 'SET NX PX on a Redis Cluster, released by compare-and-delete.',
  topologies: ['cluster'],
  lease: true,
  options: OPTIONS,
  keys: (resource) => [`{lock}:${resource}`],
  connect: (context) => onePrimaryLock(connectCluster(context), context),
};
