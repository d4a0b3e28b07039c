// redlock and its fork: acquire() hangs after a split vote, while two of five servers are silent.
// Name five Redis servers of your own. The last two are paused for 20 s.
//   npm install redlock@5.0.0-beta.2 @sesamecare-oss/redlock@1.4.0 ioredis@5
//   node redlock-split-vote.mjs redlock|@sesamecare-oss/redlock redis://127.0.0.1:6379 redis://127.0.0.1:6380 ...
import { setTimeout as sleep } from 'node:timers/promises';
import { Redis } from 'ioredis';

const [name, ...urls] = process.argv.slice(2);
const library = await import(name);
const Redlock = library.Redlock ?? library.default;
const clients = urls.map((url) => new Redis(url));
const key = `orders-${process.pid}`;

await Promise.all(clients.slice(-2).map((client) => client.client('PAUSE', 20_000)));
// A rival that asked at the same moment has won one server, and keeps it for a second.
await clients[0].set(key, 'rival', 'PX', 1000);

const outcome = await Promise.race([
  new Redlock(clients).acquire([key], 5000).then(
    () => 'resolved',
    () => 'rejected',
  ),
  sleep(15_000, 'is still pending after 15 s'),
]);
console.log('expected: acquire() resolves, since three servers are free after a second');
console.log(`observed: acquire() ${outcome}`);
process.exit();
