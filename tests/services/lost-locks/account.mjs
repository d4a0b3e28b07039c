// An account in PostgreSQL, from which each request withdraws under the lock that LOCK names.
// FORM is `alone`, `fenced`, or `late-token`, which takes the token of whoever has the lock by then.
import { createServer } from 'node:http';
import pg from 'pg';
import { LOCKS } from './locks.mjs';

const { DATABASE_URL, FORM = 'alone', LOCK, PORT } = process.env;
const pool = new pg.Pool({ connectionString: DATABASE_URL, connectionTimeoutMillis: 3_000 });
// The test breaks connections on purpose. The statement that was under way reports that.
pool.on('error', () => {});
pool.on('connect', (connection) => connection.on('error', () => {}));

if (process.argv[2] === 'setup') {
  await pool.query(`CREATE TABLE accounts (id int PRIMARY KEY, cents int, fence bigint);
    INSERT INTO accounts VALUES (1, 100000, 0)`);
  // The test cannot restore a server with a second database, so each trial then gets fresh servers.
  if (process.env.SECOND_DATABASE) await pool.query('CREATE DATABASE archive');
  process.exit(0);
}

const withdraw = async (database) => {
  const { rows } = await database.query('SELECT cents FROM accounts WHERE id = 1');
  await database.query('UPDATE accounts SET cents = $1 WHERE id = 1', [rows[0].cents - 30]);
  return true;
};

const withdrawWithToken = async (token) => {
  const { rows } = await pool.query(
    'UPDATE accounts SET fence = $1 WHERE id = 1 AND fence <= $1 RETURNING cents',
    [token],
  );
  if (rows.length === 0) return false;
  const { rowCount } = await pool.query(
    'UPDATE accounts SET cents = $1 WHERE id = 1 AND fence = $2',
    [rows[0].cents - 30, token],
  );
  return rowCount === 1;
};

const work = async ({ readHolder, database = pool }) => {
  if (FORM === 'alone') return withdraw(database);
  const holder = await readHolder();
  if (!holder || (FORM === 'fenced' && !holder.isOwn)) return false;
  return withdrawWithToken(holder.token);
};

const underLock = await LOCKS[LOCK](pool);
createServer(async (_, response) => {
  try {
    response.writeHead((await underLock(work)) ? 201 : 409).end();
  } catch (error) {
    console.error(error);
    response.writeHead(500).end();
  }
}).listen(PORT, '127.0.0.1');
