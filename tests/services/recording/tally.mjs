// A service whose only writes are Redis scripts that return nil.
import { createServer } from 'node:http';
import { Redis } from 'ioredis';

const redis = new Redis(process.env.REDIS_URL);
const run = (script, ...values) => redis.eval(script, 1, 'tally', ...values);

const ROUTES = {
  '/stale': async () => run("redis.call('set', KEYS[1], ARGV[1])", Number(await redis.get('tally')) + 1),
  '/atomic': () => run("redis.call('incr', KEYS[1])"),
  '/look': () => run("redis.call('get', KEYS[1])"),
  /** The test cannot follow what COPY does to a key. */
  '/copy': () => redis.eval("redis.call('copy', KEYS[1], KEYS[2])", 2, 'tally', 'backup'),
};

createServer(async ({ url }, response) => {
  await ROUTES[url]?.();
  response.end();
}).listen(process.env.PORT, '127.0.0.1');
