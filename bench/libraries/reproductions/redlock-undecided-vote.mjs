// redlock and its fork: acquire() hangs if neither the grants nor the refusals have a majority.
// Name Redis servers of your own. With an even number, the vote is tied. With five, the last two
// are paused for 20 s, and the other three are split.
//   npm install redlock@5.0.0-beta.2 @sesamecare-oss/redlock@1.4.0 ioredis@5
//   node redlock-undecided-vote.mjs redlock|@sesamecare-oss/redlock redis://127.0.0.1:6379 redis://127.0.0.1:6380 ...
import { setTimeout as sleep } from 'node:timers/promises';
import { Redis } from 'ioredis';

const [name, ...urls] = process.argv.slice(2);
const library = await import(name);
const Redlock = library.Redlock ?? library.default;
const clients = urls.map((url) => new Redis(url));
const key = `orders-${process.pid}`;

const isTied = clients.length % 2 === 0;
if (!isTied) {
  if (clients.length !== 5) throw new Error('name five servers, or an even number');
  await Promise.all(clients.slice(-2).map((client) => client.client('PAUSE', 20_000)));
}
// A rival that asked at the same moment has won these servers, and keeps them for a second.
const taken = clients.slice(0, isTied ? clients.length / 2 : 1);
await Promise.all(taken.map((client) => client.set(key, 'rival', 'PX', 1000)));

const outcome = await Promise.race([
  new Redlock(clients).acquire([key], 5000).then(
    () => 'resolved',
    () => 'rejected',
  ),
  sleep(15_000, 'is still pending after 15 s'),
]);
console.log('expected: acquire() resolves, since a majority is free after a second');
console.log(`observed: acquire() ${outcome}`);
process.exit();
