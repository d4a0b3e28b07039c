// redlock and its fork: acquire() never settles after a tied vote. Name an even number of Redis
// servers.
//   npm install redlock@5.0.0-beta.2 @sesamecare-oss/redlock@1.4.0 ioredis@5
//   node redlock-tied-vote.mjs redlock|@sesamecare-oss/redlock redis://127.0.0.1:6379 redis://127.0.0.1:6380 ...
import { setTimeout as sleep } from 'node:timers/promises';
import { Redis } from 'ioredis';

const [name, ...urls] = process.argv.slice(2);
const library = await import(name);
const Redlock = library.Redlock ?? library.default;
const clients = urls.map((url) => new Redis(url));
const key = `orders-${process.pid}`;

// A rival that asked at the same moment has won half of the servers, and keeps them for a second.
await Promise.all(
  clients.slice(0, clients.length / 2).map((client) => client.set(key, 'rival', 'PX', 1000)),
);

const outcome = await Promise.race([
  new Redlock(clients).acquire([key], 5000).then(
    () => 'resolved',
    () => 'rejected',
  ),
  sleep(15_000, 'is still pending after 15 s'),
]);
console.log('expected: acquire() resolves or rejects within its ten retries');
console.log(`observed: acquire() ${outcome}`);
process.exit();
