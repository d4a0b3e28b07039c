/**
 * The simplest built-in lock, on one Redis. It is taken with SET NX PX, and released with a script
 * that compares and deletes. The lock is lost if the server restarts without its data.
 */

import { Redis, type RedisOptions } from 'ioredis';
import { UsageError } from '../../../model/errors.ts';
import type { LockContext, LockDefinition } from '../../../model/lock.ts';
import { timeOption } from '../options.ts';
import { throughMovingAddress } from './moving-address.ts';
import { onePrimaryLock } from './one-primary.ts';
import { LOCK_CONNECTION, RedisNode } from './redis-node.ts';

const OPTIONS = { timeout: timeOption('timeout', 1_000, 'milliseconds to wait for an answer') };

export const connectSingle = (
  { servers, options, clock }: LockContext,
  redisOptions: Pick<RedisOptions, 'retryStrategy'> = {},
): RedisNode => {
  const [server] = servers.nodes;
  if (!server) throw new UsageError('the lock single needs one Redis');
  const { route, currentServerName } = servers.addressRecord
    ? throughMovingAddress(servers.addressRecord, servers.nodes, server)
    : { route: server.address, currentServerName: () => server.name };
  const redis = new Redis({ ...route, ...LOCK_CONNECTION, ...redisOptions });
  return new RedisNode(redis, {
    clock,
    timeout: OPTIONS.timeout.read(options),
    currentServerName,
  });
};

export const single: LockDefinition = {
  name: 'single',
  sentence: 'SET NX PX on one Redis, released by compare-and-delete.',
  topologies: ['single'],
  lease: true,
  options: OPTIONS,
  keys: (resource) => [`lock:${resource}`],
  connect: (context) => onePrimaryLock(connectSingle(context), context),
};

export const managed: LockDefinition = {
  ...single,
  name: 'managed',
  sentence: 'As single, on a primary and a replica behind one address that moves.',
  topologies: ['managed'],
};
