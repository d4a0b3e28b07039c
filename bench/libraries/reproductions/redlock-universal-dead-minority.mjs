// redlock-universal: an attempt waits for every server, so with two of five dead it outlasts its
// lease. Name three running Redis. Two ports that were just closed stand for the dead ones.
//   npm install redlock-universal@0.8.5 ioredis@5
//   node redlock-universal-dead-minority.mjs redis://127.0.0.1:6379 redis://127.0.0.1:6380 ...
import { once } from 'node:events';
import { createServer } from 'node:net';
import { Redis } from 'ioredis';
import { createRedlock, IoredisAdapter } from 'redlock-universal';

const deadServer = async () => {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address();
  server.close();
  return `redis://127.0.0.1:${port}`;
};
const urls = [...process.argv.slice(2), await deadServer(), await deadServer()];

for (const options of [{}, { commandTimeout: 100 }]) {
  const adapters = urls.map(
    (url) => new IoredisAdapter(new Redis(url, options).on('error', () => {})),
  );
  const lock = createRedlock({ adapters, key: `orders-${Date.now()}`, ttl: 2000 });
  const began = Date.now();
  const outcome = await lock.acquire().then(
    () => 'granted',
    () => 'refused',
  );
  console.log(
    `${JSON.stringify(options)}: ${outcome} after ${Date.now() - began} ms, with a lease of 2000 ms`,
  );
}
process.exit();
