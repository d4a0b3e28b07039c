// redlock-universal: using() renews without a pause if the ttl is 1250 ms or less. Use a Redis that
// nothing else uses.
//   npm install redlock-universal@0.8.5 ioredis@5
//   node redlock-universal-busy-renewal.mjs redis://127.0.0.1:6379
import { setTimeout as sleep } from 'node:timers/promises';
import { Redis } from 'ioredis';
import { createLock, IoredisAdapter } from 'redlock-universal';

const client = new Redis(process.argv[2]);
const countExtensions = async () =>
  Number(/cmdstat_pexpire:calls=(\d+)/.exec(await client.info('commandstats'))?.[1] ?? 0);

console.log('expected: one extension in 1.2 s of work');
for (const ttl of [1300, 1250, 1000]) {
  const before = await countExtensions();
  await createLock({ adapter: new IoredisAdapter(client), key: `orders-${ttl}`, ttl }).using(() =>
    sleep(1200),
  );
  console.log(`observed: ${(await countExtensions()) - before} with a ttl of ${ttl} ms`);
}
process.exit();
