// node-redlock with its default settings. The program trusts a lock that acquire() returns.
import { createInterface } from 'node:readline';
import { Redis } from 'ioredis';
import Redlock from 'redlock';

const key = process.env.LOCK_KEY;
const lease = Number(process.env.LOCK_TTL_MS);
const clients = process.env.REDIS_URLS.split(',').map((url) =>
  new Redis(url).on('error', () => {}),
);
const redlock = new Redlock(clients);
const lines = createInterface({ input: process.stdin })[Symbol.asyncIterator]();

async function tellTest(message) {
  console.log(message);
  if ((await lines.next()).done) process.exit(0);
}

for (;;) {
  await tellTest(`try ${key}`);
  const lock = await redlock.acquire([key], lease).catch((error) => console.error(String(error)));
  if (!lock) {
    console.log(`refused ${key}`);
    continue;
  }
  await tellTest(`enter ${key}`);
  await lock.release().catch((error) => console.error(String(error)));
}
