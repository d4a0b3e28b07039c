// node impatient.mjs FORM: a web service whose client reacts to a dead Redis as its form says.
import { createServer } from 'node:http';
import { Redis } from 'ioredis';

/** Each gives the pause before the next attempt to connect, or null to give up. */
const FORMS = {
  // The mistake: its attempts are enough for 20 s, and so for every failover but a long one.
  'gives-up': (attempt) => (attempt > 20 ? null : 1_000),
  // Correct, since its supervisor starts it again.
  exits: () => process.exit(1),
};

const redis = new Redis(process.env.REDIS_URL, {
  retryStrategy: FORMS[process.argv[2]],
  maxRetriesPerRequest: 0,
}).on('error', (error) => console.error(error.message));

createServer(async (_, response) => {
  const isStored = await redis.incr('orders').catch(() => false);
  response.writeHead(isStored ? 201 : 503).end();
}).listen(process.env.PORT, '127.0.0.1');
