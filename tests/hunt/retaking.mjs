/** A lock on one Redis whose extension takes a lost lock again, if it is free. */
import { randomUUID } from 'node:crypto';
import { Redis } from 'ioredis';

const RELEASE = "return redis.call('get', KEYS[1]) == ARGV[1] and redis.call('del', KEYS[1])";
const EXTEND = "return (redis.call('get', KEYS[1]) or ARGV[1]) == ARGV[1] and redis.call('set', KEYS[1], ARGV[1], 'PX', ARGV[2]) or 0";

export const on = 'single';

export default ({ url, ttl }) => {
  const redis = new Redis(url).on('error', () => {});
  return {
    async acquire(key) {
      const token = randomUUID();
      return (await redis.set(key, token, 'PX', ttl, 'NX')) && { key, token };
    },
    extend: ({ key, token }) => redis.eval(EXTEND, 1, key, token, ttl),
    release: ({ key, token }) => redis.eval(RELEASE, 1, key, token),
  };
};
