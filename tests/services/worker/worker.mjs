// A worker that calls the work address under a lock, and does not renew it. With MISTAKE=1 it releases with a plain DEL.
import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { Redis } from 'ioredis';

const { REDIS_URL, WORK_URL, MISTAKE } = process.env;
const RELEASE = "return redis.call('get', KEYS[1]) == ARGV[1] and redis.call('del', KEYS[1])";
const redis = new Redis(REDIS_URL, { maxRetriesPerRequest: null }).on('error', console.error);

for (;;) {
  const token = randomUUID();
  if (await redis.set('report', token, 'PX', 3_000, 'NX')) {
    await fetch(`${WORK_URL}/report`);
    await (MISTAKE ? redis.del('report') : redis.eval(RELEASE, 1, 'report', token));
  }
  await sleep(100);
}
