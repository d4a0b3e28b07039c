// redlock-universal: using() renews the lock after it has returned. Use a Redis 6.2 or later that
// nothing else uses.
//   npm install redlock-universal@0.8.5 ioredis@5
//   node redlock-universal-endless-renewal.mjs redis://127.0.0.1:6379 [TTL_MS]
import { setTimeout as sleep } from 'node:timers/promises';
import { Redis } from 'ioredis';
import { createLock, IoredisAdapter } from 'redlock-universal';

const url = process.argv[2];
const ttl = Number(process.argv[3] ?? 5000);
const client = new Redis(url);
const admin = new Redis(url);
const key = `orders-${process.pid}`;

await createLock({ adapter: new IoredisAdapter(client), key, ttl }).using(async () => {
  // The extension is due at 80% of the ttl. The pause keeps it in flight while the routine ends.
  await sleep(0.8 * ttl - 100);
  await admin.client('PAUSE', 250, 'WRITE');
  await sleep(200);
  // This command queues behind the extension, so Redis accepts the extension and rejects the
  // release.
  client.config('SET', 'min-replicas-to-write', 1);
});
await admin.config('SET', 'min-replicas-to-write', 0);

await sleep(3 * ttl);
const left = await admin.pttl(key);
console.log(`expected: the key expires at most ${ttl} ms after using() has returned`);
console.log(
  `observed: ${3 * ttl} ms later, ${left < 0 ? 'the key is gone' : `the key exists and has ${left} ms left`}`,
);
process.exit();
