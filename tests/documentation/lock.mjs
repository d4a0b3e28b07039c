/** The reader's own lock, in the examples of docs/guides/in-a-test-suite.md. */
import { Redis } from 'ioredis';

const RELEASE = "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end return 0";

export default ({ url, ttl, contender }) => {
  const redis = new Redis(url, { maxRetriesPerRequest: 0 });
  redis.on('error', () => {});
  let grants = 0;
  return {
    async acquire(key) {
      grants += 1;
      const token = `${contender}-${grants}`;
      return (await redis.set(key, token, 'PX', ttl, 'NX')) === 'OK' ? { key, token } : undefined;
    },
    release: ({ key, token }) => redis.eval(RELEASE, 1, key, token),
  };
};
