/**
 * The lock of a wallet as an advisory lock in PostgreSQL. It belongs to one connection, while the
 * work uses others, as it does under most ORMs. `xact-lock` in defences.mts is the safe form.
 */
import pg from 'pg';
import { logError, noToken, untilGranted, type WithLock } from './lock.mts';

// In a shared pool, the waiting requests could take the connections that the holder needs.
const locks = new pg.Pool({ connectionString: process.env.DATABASE_URL });
// Without these listeners, a broken connection would end the process.
locks.on('error', logError);
locks.on('connect', (connection) => connection.on('error', logError));

export const withLock: WithLock = async (id, work) => {
  const connection = await locks.connect();
  try {
    await untilGranted(async () => {
      const { rows } = await connection.query('SELECT pg_try_advisory_lock($1) AS granted', [id]);
      return rows[0].granted;
    });
    const result = await work(noToken);
    await connection.query('SELECT pg_advisory_unlock($1)', [id]);
    connection.release();
    return result;
  } catch (error) {
    connection.release(true); // This closes the connection, which frees its lock.
    throw error;
  }
};
