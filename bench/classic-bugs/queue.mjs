// node queue.mjs FORM: a job queue on Redis. A request to /JOB adds a job, and a claimed job is due
// again after its lease.
import { randomUUID } from 'node:crypto';
import { createServer } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import { LEASE, redis } from './redis.mjs';

const FORMS = {
  idempotent: { keyOf: (job) => job },
  'no-key': {},
  'key-per-try': { keyOf: () => randomUUID() },
  'one-key': { keyOf: () => 'invoice' },
  'early-ack': { keyOf: (job) => job, acksEarly: true },
};
const { keyOf, acksEarly } = FORMS[process.argv[2]];

const CLAIM = `local time = redis.call('TIME') local now = time[1] * 1000 + math.floor(time[2] / 1000)
  local job = redis.call('ZRANGEBYSCORE', KEYS[1], 0, now, 'LIMIT', 0, 1)[1]
  if job then redis.call('ZADD', KEYS[1], now + ARGV[1], job) end
  return job`;

const workOnce = async () => {
  const job = await redis.eval(CLAIM, 1, 'jobs', 2 * LEASE);
  if (!job) return;
  if (acksEarly) await redis.zrem('jobs', job);
  const { ok } = await fetch(`${process.env.WORK_URL}/${job}`, {
    headers: keyOf && { 'Idempotency-Key': keyOf(job) },
  });
  if (ok) await redis.zrem('jobs', job);
};

const add = (job) =>
  redis.zadd('jobs', 0, job).then(
    () => 202,
    () => 503,
  );
createServer(async ({ url }, response) => response.writeHead(await add(url.slice(1))).end()).listen(
  process.env.PORT,
  '127.0.0.1',
);
for (; ; await sleep(100)) await workOnce().catch((error) => console.error(error.message));
