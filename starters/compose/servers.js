// The shop's connections. Its data is in PostgreSQL, and its queue of jobs is in Redis.
import { Redis } from 'ioredis';
import pg from 'pg';

// Without the timeouts, a query to a server that has frozen would wait for ever.
export const db = new pg.Pool({
  connectionString: process.env.DATABASE_URL,
  connectionTimeoutMillis: 5000,
  query_timeout: 10000,
});
export const redis = new Redis(process.env.REDIS_URL);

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
