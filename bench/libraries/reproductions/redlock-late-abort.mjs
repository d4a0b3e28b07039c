// redlock and its fork: the signal of using() aborts long after the lock was lost. Use a Redis that
// nothing else uses.
//   npm install redlock@5.0.0-beta.2 @sesamecare-oss/redlock@1.4.0 ioredis@5
//   node redlock-late-abort.mjs redis://127.0.0.1:6379[,URL,URL] redlock|@sesamecare-oss/redlock [RETRY_COUNT]
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { Redis } from 'ioredis';

const [urls, name, retryCount = 10] = process.argv.slice(2);
const library = await import(name);
const Redlock = library.Redlock ?? library.default;
const connect = () => urls.split(',').map((url) => new Redis(url));
const [holder, rival] = [0, 1].map(
  () => new Redlock(connect(), { retryCount: Number(retryCount) }),
);
const majority = connect().filter((_, index, all) => index <= all.length / 2);
const key = `orders-${process.pid}`;

// The first acquire also connects, which would shift the times below.
await (await holder.acquire([key], 5000)).release();
await holder.using([key], 5000, async (signal) => {
  const aborted = once(signal, 'abort').then(() => 'aborted');
  // A majority of the servers stalls for 1 s, from just before the extension until the key has
  // expired.
  await sleep(4200);
  await Promise.all(majority.map((admin) => admin.client('PAUSE', 1000).then(() => admin.ping())));
  await rival.acquire([key], 20_000);
  const start = Date.now();

  const outcome = await Promise.race([aborted, sleep(15_000, 'had not aborted')]);
  console.log("expected: the holder's signal has aborted by the time a rival has the lock");
  console.log(
    `observed: the signal ${outcome} ${Date.now() - start} ms after the rival got the lock`,
  );
  process.exit();
});
