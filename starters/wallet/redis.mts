/** The lock of a wallet, on one Redis, a managed one, Sentinel, Cluster or independent servers. */
import { Cluster, Redis, type RedisOptions } from 'ioredis';
import { RedlockMutex } from 'redis-semaphore';
import { logError, type WithLock } from './lock.mts';

const { REDIS_URL = '', REDIS_URLS = REDIS_URL, REDIS_SENTINELS, REDIS_SENTINEL_NAME } = process.env;
const LEASE_MS = Number(process.env.LOCK_TTL_MS ?? 2000);

/**
 * By default, ioredis stays connected to a primary that has frozen or become a replica. With these
 * options, it sends the waiting commands again after each timeout. That is harmless for a lock and
 * its fencing tokens. Add `maxRetriesPerRequest: 0`, or on Cluster `retryDelayOnFailover: 0`, before
 * you use such a client for a write that must not run twice.
 */
const FOLLOW_FAILOVERS: RedisOptions = {
  socketTimeout: 3000,
  reconnectOnError: (error) => error.message.includes('READONLY'),
};

/** On Redis Cluster, the braces put a wallet's lock and its counter on the same shard. */
const keyOf = (id: number) => `wallet:{${id}}`;

const clients = await connectToRedis();

export const withLock: WithLock = async (id, work) => {
  // Redlock needs a majority of its clients, so with one client it is an ordinary lock.
  const mutex = new RedlockMutex(clients as Redis[], keyOf(id), {
    lockTimeout: LEASE_MS,
    retryInterval: 100,
    // The library renews the lease, and reports a loss. By then the write may be on its way.
    onLockLost: logError,
  });
  await mutex.acquire();
  try {
    // A lock in Redis has no token of its own, so a counter stands in for it.
    return await work(() => clients[0].incr(`fence:${keyOf(id)}`));
  } finally {
    await mutex.release();
  }
};

/** Returns a client for each independent server, and otherwise a single client. */
async function connectToRedis(): Promise<(Redis | Cluster)[]> {
  if (REDIS_SENTINELS) {
    const sentinels = REDIS_SENTINELS.split(',').map((address) => {
      const [host, port] = address.split(':');
      return { host, port: Number(port) };
    });
    const options = { sentinels, name: REDIS_SENTINEL_NAME, sentinelCommandTimeout: 1000 };
    return [new Redis({ ...FOLLOW_FAILOVERS, ...options }).on('error', logError)];
  }

  const urls = REDIS_URLS.split(',');
  const servers = urls.map((url) => new Redis(url, FOLLOW_FAILOVERS).on('error', logError));
  // The addresses do not show whether their servers form a cluster.
  const info = await Promise.any(servers.map((server) => server.info('cluster')));
  if (!info.includes('cluster_enabled:1')) return servers;

  for (const server of servers) server.disconnect();
  const options = { redisOptions: FOLLOW_FAILOVERS, slotsRefreshInterval: 2000 };
  return [new Cluster(urls, options).on('error', logError)];
}
