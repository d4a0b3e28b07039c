// Routes that go wrong only if a failover comes at one exact write. REMEDY makes them correct.
import { randomUUID } from 'node:crypto';
import { createServer } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import pg from 'pg';
import { connect, report } from './client.mjs';

const { REMEDY, DATABASE_URL, REDIS_URL, PORT } = process.env;
const [, , role] = process.argv;

const pool = new pg.Pool({ connectionString: DATABASE_URL }).on('error', report);
const sql = (text, ...values) => pool.query(text, values);

if (role === 'migrate') {
  const unique = REMEDY ? 'UNIQUE' : '';
  await pool.query(`
    CREATE TABLE tickets (request uuid ${unique});
    CREATE TABLE claims (key text);
    CREATE TABLE attempts (call_id int, has_failed boolean);
    CREATE TABLE receipts (request uuid);
    CREATE TABLE calls (
      id serial PRIMARY KEY, is_billed boolean DEFAULT false, due timestamptz DEFAULT now());
    CREATE TABLE fees (call_id int ${unique} REFERENCES calls)`);
  process.exit();
}

const redis = REDIS_URL && connect('sends-once');
const addTicket = (id) => sql('INSERT INTO tickets VALUES ($1) ON CONFLICT DO NOTHING', id);

const takeLock = async () => {
  if (REMEDY) return redis.set('lock:desk', '1', 'EX', 2, 'NX');
  return (await redis.setnx('lock:desk', '1')) && redis.expire('lock:desk', 2);
};

const routes = {
  async '/retried'() {
    const id = randomUUID();
    for (let tries = 0; tries < 40; tries += 1) {
      if (await addTicket(id).catch(report)) return 201;
      await sleep(200);
    }
    return 503;
  },

  async '/locked'() {
    if (!(await takeLock())) return 409;
    await addTicket(randomUUID());
    await redis.del('lock:desk');
    return 201;
  },

  // The lock keeps only a retry out, since each request has a key of its own.
  async '/claims'({ headers }) {
    const key = headers['idempotency-key'];
    if (!(await redis.set(`lock:${key}`, '1', 'EX', 30, 'NX'))) return 409;
    const { rowCount } = await sql('SELECT FROM claims WHERE key = $1', key);
    if (rowCount === 0) await sql('INSERT INTO claims VALUES ($1)', key);
    await redis.del(`lock:${key}`).catch(report);
    return 201;
  },

  // It does not wait for its command, so its reply may overtake that.
  async '/hinted'() {
    await addTicket(randomUUID());
    redis.publish('tickets', 'new').catch(report);
    return 201;
  },

  async '/receipts'() {
    const id = randomUUID();
    await addTicket(id);
    await sql('INSERT INTO receipts VALUES ($1)', id).catch(report);
    return 201;
  },

  async '/calls'() {
    await sql('INSERT INTO calls DEFAULT VALUES');
    return 201;
  },
};

const bill = async (workTime = 0) => {
  for (const { id } of (await sql('SELECT id FROM calls WHERE NOT is_billed')).rows) {
    await sleep(workTime);
    await sql('INSERT INTO fees VALUES ($1) ON CONFLICT DO NOTHING', id);
    await sql('UPDATE calls SET is_billed = true WHERE id = $1', id);
  }
};

const isElected = async () => {
  const client = new pg.Client(DATABASE_URL).on('error', report);
  await client.connect();
  const { rows } = await client.query('SELECT pg_try_advisory_lock(7) AS is_mine');
  if (!rows[0].is_mine) await client.end();
  return rows[0].is_mine;
};

createServer(async (request, response) => {
  const status = await routes[request.url](request).catch((error) => report(error) ?? 500);
  response.writeHead(status).end();
}).listen(PORT, '127.0.0.1');

// A leader never notices that its connection has gone, and its lock with it.
if (role === 'leader') {
  while (!(await isElected().catch(report))) await sleep(300);
  for (; ; await sleep(300)) await bill().catch(report);
}

// A scheduled task, which is too rare for the test to wait for it after each request.
if (role === 'schedule') {
  setInterval(async () => {
    if (!(await redis.set('lock:bill', '1', 'EX', 60, 'NX').catch(report))) return;
    await bill().catch(report);
    await sleep(500);
    await redis.del('lock:bill').catch(report);
  }, 12_000);
}

// The lock of each round is on one connection, and its work on those of the pool.
if (role === 'rounds') {
  const round = async () => {
    const client = new pg.Client(DATABASE_URL).on('error', report);
    await client.connect();
    const { rows } = await client.query('SELECT pg_try_advisory_lock(7) AS is_mine');
    if (rows[0].is_mine) {
      await bill(200).catch(report);
      await client.query('SELECT pg_advisory_unlock(7)').catch(report);
    }
    await client.end();
  };
  for (; ; await sleep(2_000)) await round().catch(report);
}

// A relay whose delivery is safe to repeat, and which logs each of its attempts.
if (role === 'relay') {
  const relay = async () => {
    const { rows } = await sql(`UPDATE calls SET due = now() + '4 s'
      WHERE NOT is_billed AND due <= now() RETURNING id`);
    for (const { id } of rows) {
      const hasFailed = (await redis.sadd('billed', id).catch(report)) === undefined;
      await sql('INSERT INTO attempts VALUES ($1, $2)', id, hasFailed);
      if (!hasFailed) await sql('UPDATE calls SET is_billed = true WHERE id = $1', id);
    }
  };
  for (; ; await sleep(200)) await relay().catch(report);
}
