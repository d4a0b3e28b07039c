// The shop's connections. Its data is in PostgreSQL, and its queue of jobs is in Redis.
import { Redis } from 'ioredis';
import pg from 'pg';

// Without these options, a client would keep waiting for a primary that has frozen, or keep
// writing to one that has been demoted.
export const db = new pg.Pool({
  connectionString: process.env.DATABASE_URL,
  maxLifetimeSeconds: 10,
  connectionTimeoutMillis: 5000,
  query_timeout: 10000,
});
export const redis = new Redis(process.env.REDIS_URL, {
  socketTimeout: 3000,
  maxRetriesPerRequest: 0,
  reconnectOnError: (error) => error.message.includes('READONLY'),
});

// Without these listeners, a broken connection would end the process.
const log = (error) => console.error(error.message);
db.on('error', log).on('connect', (client) => client.on('error', log));
redis.on('error', log);

export async function inTransaction(work) {
  const client = await db.connect();
  try {
    await client.query('BEGIN');
    await work(client);
    await client.query('COMMIT');
    client.release();
  } catch (error) {
    // This closes the connection, which also rolls the transaction back.
    client.release(true);
    throw error;
  }
}

export async function disconnect() {
  redis.disconnect();
  await db.end();
}
