// node queue.mjs FORM: a job queue on Redis. A request to /JOB adds a job, and a claimed job is due
// again after its lease. In the forms with `sweepLock`, a sweeper must put it back first.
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
  sweeper: { keyOf: (job) => job, sweepLock: ['NX', 'PX', LEASE] },
  'endless-sweep-lock': { keyOf: (job) => job, sweepLock: ['NX'] },
};
const { keyOf, acksEarly, sweepLock } = FORMS[process.argv[2]];
const CLAIMED = sweepLock ? 'claimed' : 'jobs';

// Moves a job that is due from the first key to the second, where it is due after ARGV[1] ms.
const MOVE = `local time = redis.call('TIME') local now = time[1] * 1000 + math.floor(time[2] / 1000)
  local job = redis.call('ZRANGEBYSCORE', KEYS[1], 0, now, 'LIMIT', 0, 1)[1]
  if job then redis.call('ZREM', KEYS[1], job) redis.call('ZADD', KEYS[2], now + ARGV[1], job) end
  return job`;

const workOnce = async () => {
  const job = await redis.eval(MOVE, 2, 'jobs', CLAIMED, 2 * LEASE);
  if (!job) return;
  if (acksEarly) await redis.zrem(CLAIMED, job);
  const { ok } = await fetch(`${process.env.WORK_URL}/${job}`, {
    headers: keyOf && { 'Idempotency-Key': keyOf(job) },
  });
  if (ok) await redis.zrem(CLAIMED, job);
};

const sweep = async () => {
  if (!(await redis.set('sweeping', '1', ...sweepLock))) return;
  await redis.multi().eval(MOVE, 2, CLAIMED, 'jobs', 0).del('sweeping').exec();
};
const logError = (error) => console.error(error.message);
if (sweepLock) setInterval(() => sweep().catch(logError), 1_000);

const add = (job) =>
  redis.zadd('jobs', 0, job).then(
    () => 202,
    () => 503,
  );
createServer(async ({ url }, response) => response.writeHead(await add(url.slice(1))).end()).listen(
  process.env.PORT,
  '127.0.0.1',
);
for (; ; await sleep(100)) await workOnce().catch(logError);
