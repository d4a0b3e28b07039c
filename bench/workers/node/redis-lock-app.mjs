// A recurring job under the lock of redis-lock.
import { setTimeout as sleep } from 'node:timers/promises';
import redis from 'redis';
import redisLock from 'redis-lock';
import { work } from './work-address.mjs';

const lock = redisLock(redis.createClient(process.env.REDIS_URL).on('error', console.error));
for (;;) {
  const release = await new Promise((resolve) => lock('report', 10_000, resolve));
  await work('report').catch(console.error);
  release(() => {});
  await sleep(300);
}
