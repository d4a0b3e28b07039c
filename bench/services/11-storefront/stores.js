import { Redis } from 'ioredis';
import pg from 'pg';

export const redis = new Redis(process.env.REDIS_URL, {
  connectTimeout: 2000,
  commandTimeout: 2500,
  socketTimeout: 2000,
  maxRetriesPerRequest: 0,
  retryStrategy: () => 250,
  reconnectOnError: (error) => error.message.includes('READONLY'),
});
redis.on('error', (error) => console.error('redis:', error.message));

const pool = new pg.Pool({
  connectionString: process.env.DATABASE_URL,
  connectionTimeoutMillis: 2000,
  query_timeout: 3000,
  idle_in_transaction_session_timeout: 5000,
  max: 5,
});
pool.on('error', (error) => console.error('postgres:', error.message));
pool.on('connect', (client) => client.on('error', () => {}));

export const query = (text, values) => pool.query(text, values);

/** A failed transaction discards its connection, which also rolls it back. */
export async function transaction(work) {
  const client = await pool.connect();
  try {
    await client.query('BEGIN');
    const result = await work(client);
    await client.query('COMMIT');
    client.release();
    return result;
  } catch (error) {
    client.release(true);
    throw error;
  }
}
