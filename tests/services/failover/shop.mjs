// The shop of the README, in Node. It has two mistakes: only a lock in Redis guards its stock, and
// its Redis client stays with a primary that has become a replica.
import { randomUUID } from 'node:crypto';
import { createServer } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import pg from 'pg';
import { connect, report } from './client.mjs';

const RELEASE = "if redis.call('get', KEYS[1]) == ARGV[1] then redis.call('del', KEYS[1]) end";

const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL }).on('error', report);

if (process.argv[2] === 'migrate') {
  await pool.query(`
    CREATE TABLE stock (item text PRIMARY KEY, units int);
    INSERT INTO stock VALUES ('tea', 100000)`);
  process.exit(0);
}

const redis = connect('defaults');

const buy = async () => {
  const token = randomUUID();
  while (!(await redis.set('lock:tea', token, 'PX', 2_000, 'NX'))) await sleep(50);
  try {
    const { rows } = await pool.query("SELECT units FROM stock WHERE item = 'tea'");
    await pool.query("UPDATE stock SET units = $1 WHERE item = 'tea'", [rows[0].units - 1]);
    return 201;
  } finally {
    await redis.eval(RELEASE, 1, 'lock:tea', token);
  }
};

createServer(async (_, response) => {
  response.writeHead((await buy().catch(report)) ?? 500).end();
}).listen(process.env.PORT, '127.0.0.1');
