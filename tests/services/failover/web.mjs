// node web.mjs FORM: a web service that takes orders, and keeps them in Redis.
import { createServer } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import { connect, report } from './client.mjs';

const form = process.argv[2] ?? 'counts';
const redis = connect();

/** Each form gives the status of its reply. */
const FORMS = {
  counts: () => redis.incr('orders').then(() => 201),
  // Correct: its refusals begin around the time of the failover, but not because of it.
  'sells-out': async () => ((await redis.incr('orders')) > 30 ? 409 : 201),
  // It answers an error of Redis with the same status as a second order.
  'hides-errors': async () => ((await redis.setnx('order', 1).catch(report)) ? 201 : 409),
  crashes: () => FORMS.counts(),
  // Its requests recover, but the worker inside it has a connection that does not.
  'loses-its-worker': () => redis.rpush('mails', 'thanks').then(() => 202),
};

if (form === 'crashes') {
  redis.on('close', () => {
    throw new Error('Redis has gone away');
  });
}

createServer(async (_, response) => {
  response.writeHead((await FORMS[form]().catch(report)) ?? 500).end();
}).listen(process.env.PORT, '127.0.0.1');

if (form === 'loses-its-worker') {
  const queue = connect('gives-up');
  for (;;) await queue.blpop('mails', 1).catch(() => sleep(1_000));
}
