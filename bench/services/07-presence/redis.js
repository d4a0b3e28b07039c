import { createClient } from 'redis';

function open() {
  const client = createClient({
    url: process.env.REDIS_URL,
    socket: { connectTimeout: 2000, reconnectStrategy: false },
  });
  client.on('error', (err) => console.error(err.message));
  return { client, ready: client.connect() };
}

let current = null;

// The work has two seconds. After any failure, the next caller gets a new connection.
export async function withRedis(work) {
  current ??= open();
  const used = current;
  let timer;
  const deadline = new Promise((_resolve, reject) => {
    timer = setTimeout(() => reject(new Error('Redis did not answer in time.')), 2000);
  });
  try {
    return await Promise.race([used.ready.then(() => work(used.client)), deadline]);
  } catch (err) {
    if (current === used) {
      current = null;
      used.client.disconnect().catch(() => {});
    }
    throw Object.assign(new Error(err.message), { status: 503 });
  } finally {
    clearTimeout(timer);
  }
}
