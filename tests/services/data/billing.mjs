// A service that charges at a payment provider, whose address is in PROVIDER_URL.
//   node billing.mjs migrate    creates the tables
//   node billing.mjs KEY        serves. KEY says which idempotency key a charge has:
//                               `none`, `fresh` (a new one for each try), or `invoice`
import { randomUUID } from 'node:crypto';
import { createServer } from 'node:http';
import pg from 'pg';

const [, , keying] = process.argv;
const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL });
const log = (error) => console.error(error.message);
pool.on('error', log).on('connect', (client) => client.on('error', log));

if (keying === 'migrate') {
  await pool.query(`
    CREATE TABLE invoices (id int PRIMARY KEY, is_settled boolean NOT NULL);
    CREATE TABLE top_ups (id serial PRIMARY KEY);
    INSERT INTO invoices VALUES (1, false)`);
  process.exit(0);
}

const charge = async (reference) => {
  await fetch(`${process.env.PROVIDER_URL}/rates`).then((reply) => reply.text());
  const key = { fresh: randomUUID(), invoice: reference }[keying];
  // The path has an id that differs with each call.
  const reply = await fetch(`${process.env.PROVIDER_URL}/sessions/${randomUUID()}/charges`, {
    method: 'POST',
    headers: key ? { 'X-Idempotency-Key': key } : {},
    body: 'card=private-4242',
  });
  await reply.text();
};

const inTransaction = async (work) => {
  const client = await pool.connect();
  try {
    await client.query('BEGIN');
    const status = await work(client);
    await client.query('COMMIT');
    client.release();
    return status;
  } catch (error) {
    client.release(error);
    throw error;
  }
};

const settle = async (client, lock) => {
  const { rows } = await client.query(`SELECT is_settled FROM invoices WHERE id = 1 ${lock}`);
  if (rows[0].is_settled) return 200;
  await charge('private-invoice-1');
  await client.query('UPDATE invoices SET is_settled = true WHERE id = 1');
  return 200;
};

const ROUTES = {
  // The row lock keeps two requests apart, and cannot undo the charge of one that dies.
  '/settle': () => inTransaction((client) => settle(client, 'FOR UPDATE')),
  // Two requests at once both charge, and leave the same row as one.
  '/settle-unlocked': () => settle(pool, ''),
  // Each request is meant to charge.
  '/top-up': async () => {
    const { rows } = await pool.query('INSERT INTO top_ups DEFAULT VALUES RETURNING id');
    await charge(`private-top-up-${rows[0].id}`);
    return 200;
  },
};

createServer(async (request, response) => {
  response.statusCode = await ROUTES[request.url]().catch((error) => {
    log(error);
    return 500;
  });
  response.end();
}).listen(process.env.PORT, '127.0.0.1');
