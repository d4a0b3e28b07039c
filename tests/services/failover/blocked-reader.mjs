// node blocked-reader.mjs FORM: a web service beside a consumer that waits in a blocking read. The
// consumer can have no timeout, so only TCP keepalives tell it that its server is gone.
import { createServer } from 'node:http';
import { Redis } from 'ioredis';

const { REDIS_URL, PORT } = process.env;
const report = (error) => console.error(error.message);

const consumer = new Redis(REDIS_URL, { maxRetriesPerRequest: null }).on('error', report);
consumer.on('ready', () => consumer.stream.setKeepAlive(process.argv[2] === 'keepalives', 1_000));
consumer.brpop('refunds', 0).catch(report);

const redis = new Redis(REDIS_URL, { socketTimeout: 5_000, maxRetriesPerRequest: 0 }).on('error', report);
createServer(async (_, response) => {
  response.writeHead((await redis.incr('orders').catch(report)) ? 201 : 503).end();
}).listen(PORT, '127.0.0.1');
