// Medusa's Redis locks. Each caller takes the same two keys, and neighbouring instances name them in opposite orders.
import { randomUUID } from 'node:crypto';
import { createInterface } from 'node:readline';
import { Redis } from 'ioredis';
import provider from './node_modules/@medusajs/locking-redis/dist/services/redis-lock.js';

const key = process.env.LOCK_KEY;
const expire = Math.ceil(process.env.LOCK_TTL_MS / 1000);
const keys = [key, `${key}:customer`];
if (process.env.CONTENDER.at(-1) % 2) keys.reverse();
const locking = new provider.RedisLockingProvider(
  { redisClient: new Redis(process.env.REDIS_URL) },
  {},
);
const lines = createInterface({ input: process.stdin })[Symbol.asyncIterator]();

async function tellTest(message) {
  console.log(message);
  if ((await lines.next()).done) process.exit(0);
}

for (;;) {
  await tellTest(`try ${key}`);
  const ownerId = randomUUID();
  try {
    await locking.acquire(keys, { ownerId, expire, awaitQueue: true });
  } catch (error) {
    console.error(error);
    console.log(`refused ${key}`);
    continue;
  }
  await tellTest(`enter ${key}`);
  await locking.release(keys, { ownerId }).catch(console.error);
}
