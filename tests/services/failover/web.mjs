// node web.mjs FORM: a web service that takes orders, and keeps them in Redis.
import { createServer } from 'node:http';
import { connect, report } from './client.mjs';

const form = process.argv[2] ?? 'counts';
const redis = connect();

/** Each form gives the status of its reply. */
const FORMS = {
  counts: () => redis.incr('orders').then(() => 201),
  // Correct: its refusals begin around the time of the failover, but not because of it.
  'sells-out': async () => ((await redis.incr('orders')) > 30 ? 409 : 201),
  crashes: () => FORMS.counts(),
};

if (form === 'crashes') {
  redis.on('close', () => {
    throw new Error('Redis has gone away');
  });
}

createServer(async (_, response) => {
  response.writeHead((await FORMS[form]().catch(report)) ?? 500).end();
}).listen(process.env.PORT, '127.0.0.1');
