/**
 * What the processes of a small bicycle rental share. web.mjs rents out a bicycle, and worker.mjs
 * bills that rental in a job. The variable FORM chooses how they are written:
 *
 * - `careless` has three bugs. Only a lease guards the stock, the job is enqueued after the commit,
 *   and BRPOP removes it before it is done.
 * - `job-table` is correct. The job is a row, which a worker locks and deletes in its transaction.
 * - `reliable-queue` is correct. That row is relayed to Redis, where it stays until it is done.
 * - `repeating` is `reliable-queue` with one bug: a job that runs twice bills twice.
 */
import Redis from 'ioredis';
import pg from 'pg';

export const FORM = process.env.FORM ?? 'careless';

const report = (error) => console.error(error.message);

export const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL })
  .on('error', report)
  .on('connect', (client) => client.on('error', report));

export const connectRedis = () => new Redis(process.env.REDIS_URL).on('error', report);

export const inTransaction = async (work) => {
  const client = await pool.connect();
  try {
    await client.query('BEGIN');
    const result = await work(client);
    await client.query('COMMIT');
    client.release();
    return result;
  } catch (error) {
    // Closing the connection rolls the transaction back.
    client.release(true);
    throw error;
  }
};
