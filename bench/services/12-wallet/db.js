import { setTimeout as sleep } from 'node:timers/promises';
import pg from 'pg';

export const pool = new pg.Pool({
  connectionString: process.env.DATABASE_URL,
  connectionTimeoutMillis: 2000,
  query_timeout: 3000,
  idle_in_transaction_session_timeout: 5000,
});
pool.on('error', (error) => console.error(error.message));
pool.on('connect', (client) => client.on('error', () => {}));

const ATTEMPTS = 6;
const isTransient = (error) =>
  !(error instanceof pg.DatabaseError) || /^(08|25|40|57)/.test(error.code);

/** Runs a transaction, and rides out deadlocks and maintenance windows. */
export async function inTransaction(work) {
  for (let attempt = 1; ; attempt++) {
    let client;
    try {
      client = await pool.connect();
      await client.query('BEGIN');
      const result = await work(client);
      await client.query('COMMIT');
      client.release();
      return result;
    } catch (error) {
      client?.release(true);
      if (attempt === ATTEMPTS || !isTransient(error)) throw error;
      await sleep(100 * 2 ** attempt);
    }
  }
}
