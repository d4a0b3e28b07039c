// An account whose start is costly. Its lock in Redis has a lease of an hour, and guards five writes.
// With FORM=stale, it writes back a balance that it has read, so a lost lock loses a withdrawal.
import { randomUUID } from 'node:crypto';
import { appendFileSync } from 'node:fs';
import { createServer } from 'node:http';
import pg from 'pg';
import { connect } from '../failover/client.mjs';

const { DATABASE_URL, FORM, PORT, STARTS } = process.env;
const COUNTERS = ['daily', 'weekly', 'monthly', 'yearly'];
const RELEASE = `return redis.call('GET', KEYS[1]) == ARGV[1] and redis.call('DEL', KEYS[1])`;

const pool = new pg.Pool({ connectionString: DATABASE_URL });
const redis = connect();

if (process.argv[2] === 'setup') {
  await pool.query('CREATE TABLE accounts AS SELECT 100000 AS cents');
  for (const name of COUNTERS) await pool.query(`CREATE TABLE ${name} AS SELECT 0 AS total`);
  // Each trial must find this key restored on whichever server is the primary by then.
  await redis.set('withdrawals', 0);
  process.exit(0);
}

appendFileSync(STARTS, 'started\n');
while (process.cpuUsage().user < 2_500_000);

const withdraw = async () => {
  const { rows } = await pool.query('SELECT cents FROM accounts');
  await (FORM === 'stale'
    ? pool.query('UPDATE accounts SET cents = $1', [rows[0].cents - 30])
    : pool.query('UPDATE accounts SET cents = cents - 30'));
  for (const name of COUNTERS) await pool.query(`UPDATE ${name} SET total = total + 30`);
};

const statusOfRequest = async () => {
  const owner = randomUUID();
  if (!(await redis.exists('withdrawals'))) return 500;
  if (!(await redis.set('lock:account', owner, 'PX', 3_600_000, 'NX'))) return 409;
  await withdraw().finally(() => redis.eval(RELEASE, 1, 'lock:account', owner));
  return 201;
};

createServer(async (_, response) => {
  response.writeHead(await statusOfRequest().catch(() => 500)).end();
}).listen(PORT, '127.0.0.1');
