// The parts of the locks on PostgreSQL.
import { randomUUID } from 'node:crypto';
import pg from 'pg';

const ignoreErrors = (emitter) => emitter.on('error', () => {});
export const newPool = () =>
  ignoreErrors(
    new pg.Pool({ connectionString: process.env.DATABASE_URL, max: 1, idleTimeoutMillis: 0 }),
  ).on('connect', ignoreErrors);
export const pool = newPool();

export const isTrue = async (client, call) =>
  (await client.query(`SELECT ${call} AS result`)).rows[0].result;

/**
 * `use` gets a connection of its own, and a signal of its end. After an error the connection is
 * closed, and its locks go with it.
 */
export const withConnection = async (use) => {
  const client = await pool.connect();
  const lost = new AbortController();
  const abort = () => lost.abort();
  let isBroken = true;
  try {
    const result = await use(client.on('error', abort), lost.signal);
    isBroken = false;
    return result;
  } finally {
    client.off('error', abort).release(isBroken);
  }
};

const TAKE = `INSERT INTO leases VALUES ('invoices', $1, now() + '2 s') ON CONFLICT (name)
  DO UPDATE SET owner = $1, expires = excluded.expires WHERE leases.expires < now()`;

export const leaseLock = (release) => async (work) => {
  const owner = randomUUID();
  if ((await pool.query(TAKE, [owner])).rowCount === 0) return false;
  await work().finally(() => release(owner));
};
