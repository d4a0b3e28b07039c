// A worker makes one thumbnail at a time, under a lock in Redis. With SWEEP_AFTER, it also enqueues
// the uploads again that have waited for that many seconds, which makes up for a forgotten job.
import { randomUUID } from 'node:crypto';
import { createServer } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import pg from 'pg';
import { connect, report } from './client.mjs';

const { SWEEP_AFTER, DATABASE_URL, PORT } = process.env;
const [, , role] = process.argv;

const pool = new pg.Pool({ connectionString: DATABASE_URL }).on('error', report);
const sql = (text, ...values) => pool.query(text, values);

if (role === 'migrate') {
  await pool.query(`
    CREATE TABLE uploads (id serial PRIMARY KEY, attempts int DEFAULT 0, due timestamptz DEFAULT now());
    CREATE TABLE thumbnails (upload int PRIMARY KEY REFERENCES uploads)`);
  process.exit();
}

const redis = connect();
const UNLOCK = "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end";

const upload = async () => {
  const { rows } = await sql('INSERT INTO uploads DEFAULT VALUES RETURNING id');
  await redis.lpush('jobs', rows[0].id).catch(report);
};

const work = async () => {
  const [, id] = (await redis.brpop('jobs', 1)) ?? [];
  if (!id) return;
  const token = randomUUID();
  if (!(await redis.set('lock:resizer', token, 'PX', 20_000, 'NX'))) {
    await redis.lpush('jobs', id);
    return sleep(500);
  }
  await sql('INSERT INTO thumbnails VALUES ($1) ON CONFLICT DO NOTHING', id);
  await redis.eval(UNLOCK, 1, 'lock:resizer', token);
};

const sweep = async () => {
  const { rows } = await sql(
    `UPDATE uploads SET attempts = attempts + 1, due = now()
     WHERE due < now() - make_interval(secs => $1) AND id NOT IN (SELECT upload FROM thumbnails)
     RETURNING id`,
    SWEEP_AFTER,
  );
  for (const { id } of rows) await redis.lpush('jobs', id);
};

if (role === 'web') {
  createServer(async (_, response) => {
    response.writeHead(await upload().then(() => 202, (error) => report(error) ?? 500)).end();
  }).listen(PORT, '127.0.0.1');
} else {
  if (SWEEP_AFTER) setInterval(() => sweep().catch(report), 1_000);
  for (;;) await work().catch((error) => report(error) ?? sleep(200));
}
