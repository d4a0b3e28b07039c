// A client for each of the test's Redis servers. Add the options that your own clients have.
import redis from 'redis';

export const clients = (process.env.REDIS_URLS ?? process.env.REDIS_URL)
  .split(',')
  .map((url) => redis.createClient({ url }).on('error', ({ message }) => console.error(message)));

// Before version 4, a client connects by itself. A server that is down must not hold up the start.
for (const client of clients) client.connect?.().catch(console.error);
