// node-mutex with its default pause between two attempts.
import { createInterface } from 'node:readline';
import { promisify } from 'node:util';
import createMutex from 'node-mutex';

const { hostname, port } = new URL(process.env.REDIS_URL);
const key = process.env.LOCK_KEY;
const mutex = createMutex({ host: hostname, port, expireTime: Number(process.env.LOCK_TTL_MS) });
for (const client of [mutex.pub, mutex.sub])
  client.on('error', (error) => console.error(error.message));
const lock = promisify((name, done) => mutex.lock(name, done));

const lines = createInterface({ input: process.stdin })[Symbol.asyncIterator]();
async function tellTest(message) {
  console.log(message);
  if ((await lines.next()).done) process.exit();
}

for (;;) {
  await tellTest(`try ${key}`);
  const unlock = await lock(key).catch((error) => console.error(error.message));
  if (!unlock) {
    console.log(`refused ${key}`);
    continue;
  }
  await tellTest(`enter ${key}`);
  unlock();
}
