/** Reads the eviction policy of a Redis, and makes it evict keys. */

import { until } from '../../../model/deadline.ts';
import type { Millis } from '../../../model/time.ts';
import type { Cluster } from '../../cluster.ts';
import type { Eviction } from '../../server.ts';
import type { RedisConnection } from './connection.ts';

const EVICTION_LIMIT: Millis = 5_000;
/** In bytes. It is below what any server uses, and 0 would mean that there is no limit. */
const TINY_LIMIT = '1';

export const evictionOf = (redis: RedisConnection): Eviction => {
  const field = async (section: string, name: string): Promise<string> =>
    new RegExp(`^${name}:(\\S+)`, 'm').exec(String(await redis.call('INFO', section)))?.[1] ?? '';
  const policy = (): Promise<string> => field('memory', 'maxmemory_policy');
  const evictedKeys = async (): Promise<number> => Number(await field('stats', 'evicted_keys'));
  const hasNoExpiringKey = async (): Promise<true | undefined> =>
    !/expires=[1-9]/.test(String(await redis.call('INFO', 'keyspace'))) || undefined;
  return {
    isEnabled: async () => /^(volatile|allkeys)-/.test(await policy()),
    async evictExpiringKeys() {
      const usualPolicy = await policy();
      const usualLimit = await field('memory', 'maxmemory');
      const evictedBefore = await evictedKeys();
      try {
        // A policy for all keys would evict the application's data too.
        await redis.call('CONFIG', 'SET', 'maxmemory-policy', 'volatile-lru');
        await redis.call('CONFIG', 'SET', 'maxmemory', TINY_LIMIT);
        await until(EVICTION_LIMIT, 'the eviction of all keys with an expiry', hasNoExpiringKey);
      } finally {
        await redis.call('CONFIG', 'SET', 'maxmemory', usualLimit);
        await redis.call('CONFIG', 'SET', 'maxmemory-policy', usualPolicy);
      }
      return (await evictedKeys()) - evictedBefore;
    },
  };
};

export const mayEvictKeys = async ({ lockNodes }: Cluster): Promise<boolean> =>
  (await Promise.all(lockNodes.map(({ server }) => server.eviction?.isEnabled()))).includes(true);
