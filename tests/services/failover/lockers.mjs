// A service whose first requests after a reconnection fail halfway, as on a busy machine. They have
// claimed their key or drawn their number by then. REMEDY makes a route correct.
import { createServer } from 'node:http';
import pg from 'pg';
import { connect, report } from './client.mjs';

const { REMEDY, DATABASE_URL, PORT } = process.env;
const FAILURES = 2;

const pool = new pg.Pool({ connectionString: DATABASE_URL }).on('error', report);
const sql = (text, ...values) => pool.query(text, values);

if (process.argv[2] === 'migrate') {
  const unique = REMEDY === 'unique' ? 'UNIQUE' : '';
  await pool.query(`
    CREATE TABLE refunds (request text ${unique});
    CREATE TABLE lockers (number int ${unique})`);
  process.exit();
}

const redis = connect('sends-once');
let failuresLeft = 0;
let needsSeed = false;
redis.on('reconnecting', () => {
  failuresLeft = FAILURES;
  needsSeed = REMEDY === 'seed';
});

const failAtFirst = () => {
  if (failuresLeft === 0) return;
  failuresLeft -= 1;
  throw new Error('timeout');
};

const seedCounter = async (...condition) => {
  const { rows } = await sql('SELECT coalesce(max(number), 0) AS highest FROM lockers');
  await redis.set('last-locker', rows[0].highest, ...condition);
  needsSeed = false;
};

const routes = {
  async '/refunds'({ headers: { 'idempotency-key': key } }) {
    if (!(await redis.set(`refunded:${key}`, '1', 'EX', 3_600, 'NX'))) return 409;
    failAtFirst();
    await sql('INSERT INTO refunds VALUES ($1)', key);
    return 201;
  },

  async '/lockers'() {
    if (needsSeed) await seedCounter();
    if (!(await redis.exists('last-locker'))) await seedCounter('NX');
    const number = await redis.incr('last-locker');
    failAtFirst();
    await sql('INSERT INTO lockers VALUES ($1)', number);
    return 201;
  },
};

createServer(async (request, response) => {
  const status = await routes[request.url](request).catch((error) => report(error) ?? 500);
  response.writeHead(status).end();
}).listen(PORT, '127.0.0.1');
