// node-redlock's `using`, with retries that can last longer than one lease.
import { createInterface } from 'node:readline';
import { Redis } from 'ioredis';
import Redlock from 'redlock';

const key = process.env.LOCK_KEY;
const lease = Number(process.env.LOCK_TTL_MS);
const redis = new Redis(process.env.REDIS_URL);
redis.on('error', (error) => console.error(error.message));
// As in the report, the retries last for two leases.
const redlock = new Redlock([redis], { retryCount: Math.ceil((2 * lease) / 200), retryDelay: 200 });
const lines = createInterface({ input: process.stdin })[Symbol.asyncIterator]();

async function tellTest(message) {
  console.log(message);
  if ((await lines.next()).done) process.exit(0);
}

for (;;) {
  await tellTest(`try ${key}`);
  let entered = false;
  let working = false;
  try {
    await redlock.using([key], lease, async (signal) => {
      entered = true;
      working = true;
      signal.addEventListener('abort', () => working && console.log(`lost ${key}`));
      await tellTest(`enter ${key}`);
      working = false;
    });
  } catch (error) {
    console.error(error.message);
    if (!entered) console.log(`refused ${key}`);
  }
}
