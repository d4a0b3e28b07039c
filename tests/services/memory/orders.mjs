// A service that keeps something in memory, which KEEPS chooses:
// - `events`: it collects an event for each order, and stores them every four seconds.
// - `source`: from the second order on, each instance adds a row once, and its orders refer to that.
import { createServer } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import pg from 'pg';

const { DATABASE_URL, KEEPS, PORT } = process.env;
const PERIOD = 4_000;
const pool = new pg.Pool({ connectionString: DATABASE_URL });

if (process.argv[2] === 'migrate') {
  await pool.query(`CREATE TABLE sources (id serial PRIMARY KEY);
    CREATE TABLE orders (source int REFERENCES sources);
    CREATE TABLE events (count int)`);
  process.exit(0);
}

const untilTick = () => PERIOD - (Date.now() % PERIOD);
const hasOrders = async () => (await pool.query('SELECT FROM orders')).rowCount > 0;

const orderWithEvent = async (response) => {
  // The very first order comes shortly before a tick, so that its delay says little about later ones.
  if (!(await hasOrders())) await sleep((untilTick() + PERIOD - 1_000) % PERIOD);
  await pool.query('INSERT INTO orders VALUES (NULL)');
  response.writeHead(201).end();
  await sleep(untilTick());
  await pool.query('INSERT INTO events VALUES (1)');
};

let source = null;
const orderWithSource = async (response) => {
  if (source === null && (await hasOrders())) {
    source = (await pool.query('INSERT INTO sources DEFAULT VALUES RETURNING id')).rows[0].id;
  }
  const stored = await pool.query('INSERT INTO orders VALUES ($1)', [source]).catch(() => {});
  response.writeHead(stored ? 201 : 500).end();
};

const order = KEEPS === 'events' ? orderWithEvent : orderWithSource;
createServer((_, response) => order(response)).listen(PORT, '127.0.0.1');
