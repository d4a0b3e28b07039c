// node web.mjs FORM: a web service that takes orders, and keeps them in Redis.
import { createServer } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import { connect, report } from './client.mjs';

const { START_DELAY = 0 } = process.env;
const form = process.argv[2] ?? 'counts';
await sleep(Number(START_DELAY));
const redis = connect();

/** Each form gives the status of its reply. */
const FORMS = {
  counts: () => redis.incr('orders').then(() => 201),
  // Correct: its refusals begin around the time of the failover, but not because of it.
  'sells-out': async () => ((await redis.incr('orders')) > 30 ? 409 : 201),
  crashes: () => FORMS.counts(),
  'dead-scheduler': () => FORMS.counts(),
  // It is not ready for its first ten requests.
  'warms-up': async () => (++requestCount <= 10 ? 503 : FORMS.counts()),
};
let requestCount = 0;

// The mistake: the client of its scheduled job never connects again.
const schedule = async () => {
  const client = connect('gives-up');
  for (;;) await client.zrangebyscore('schedule:1', 0, Date.now()).then(() => sleep(4_000));
};
if (form === 'dead-scheduler') schedule().catch(report);

if (form === 'crashes') {
  redis.on('close', () => {
    throw new Error('Redis has gone away');
  });
}

createServer(async (_, response) => {
  response.writeHead((await FORMS[form]().catch(report)) ?? 500).end();
}).listen(process.env.PORT, '127.0.0.1');
