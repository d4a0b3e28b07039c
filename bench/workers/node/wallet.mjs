/** The wallet of `starters/wallet` without its lock. `DEFENCE` is `lock` or `version`. */
import { createServer } from 'node:http';
import pg from 'pg';

export const LEASE = Number(process.env.LOCK_TTL_MS);
const db = new pg.Pool({ connectionString: process.env.DATABASE_URL }).on('error', console.error);

export const read = async (id) =>
  (await db.query('SELECT balance, version FROM wallets WHERE id = $1', [id])).rows[0];

/** Returns the HTTP status. */
export const debit = async (id, { balance, version }, cents) => {
  if (balance < cents) return 402;
  const { rowCount } =
    process.env.DEFENCE === 'version'
      ? await db.query(
          'UPDATE wallets SET balance = $2, version = version + 1 WHERE id = $1 AND version = $3',
          [id, balance - cents, version],
        )
      : await db.query('UPDATE wallets SET balance = $2 WHERE id = $1', [id, balance - cents]);
  return rowCount === 1 ? 200 : 409;
};

export const serve = (withdraw) =>
  createServer(async ({ url }, response) => {
    const route = /^\/wallets\/(\d+)\/withdraw\?cents=(\d+)$/.exec(url);
    try {
      response.statusCode = route ? await withdraw(Number(route[1]), Number(route[2])) : 404;
    } catch (error) {
      console.error(error);
      response.statusCode = 500;
    }
    response.end();
  }).listen(Number(process.env.PORT), '127.0.0.1');
