import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';

const RELEASE =
  "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end return 0";

export async function withLock(redis, key, work) {
  const token = randomUUID();
  const deadline = Date.now() + 2000;
  while (!(await redis.set(key, token, 'PX', 5000, 'NX'))) {
    if (Date.now() > deadline)
      throw Object.assign(new Error('the room is busy, try again'), { status: 423 });
    await sleep(20 + Math.random() * 30);
  }
  try {
    return await work();
  } finally {
    await redis
      .eval(RELEASE, 1, key, token)
      .catch((error) => console.warn('unlock:', error.message));
  }
}
