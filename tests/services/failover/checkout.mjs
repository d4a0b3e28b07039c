// A service that keeps something in Redis which a failover can forget. REMEDY protects it:
// `database` keeps it in PostgreSQL, and `wait-1` or `wait-2` waits for that many replicas.
import { randomUUID } from 'node:crypto';
import { createServer } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import pg from 'pg';
import { connect, report } from './client.mjs';

const { REMEDY = 'none', DATABASE_URL, WORK_URL, PORT } = process.env;
const [, , role = 'web'] = process.argv;
const DAY = 86_400;

const pool = new pg.Pool({ connectionString: DATABASE_URL }).on('error', report);
pool.on('connect', (connection) => connection.on('error', report));
const sql = (text, ...values) => pool.query(text, values);

if (role === 'migrate') {
  await pool.query(`
    CREATE TABLE payments (request text ${REMEDY === 'database' ? 'UNIQUE' : ''});
    CREATE TABLE attempts (action text);
    CREATE TABLE tickets (request text UNIQUE, number int);
    CREATE TABLE orders (number int);
    CREATE SEQUENCE order_numbers;
    CREATE TABLE outbox (job uuid PRIMARY KEY, due timestamptz DEFAULT now() + interval '2 s');
    CREATE TABLE invoices (job uuid PRIMARY KEY);
    CREATE TABLE reminders (id serial PRIMARY KEY);
    CREATE TABLE parcels (id serial PRIMARY KEY, labelled boolean DEFAULT false)`);
  process.exit();
}

const redis = connect();
const replicas = Number(/^wait-(\d)$/.exec(REMEDY)?.[1] ?? 0);

/** A pipeline sends WAIT on the connection of the write, also on Redis Cluster. */
const write = async (...command) => {
  const replies = await redis.pipeline(replicas ? [command, ['wait', replicas, 500]] : [command]).exec();
  const error = replies.find(([failure]) => failure)?.[0];
  if (error) throw error;
  return { result: replies[0][1], isReplicated: (replies[1]?.[1] ?? 0) >= replicas };
};

/** Any request of a real service also touches a session and a rate limit. */
const visit = async () => {
  await redis.set('{shop}:session:7', randomUUID(), 'EX', 14 * DAY);
  await redis.multi().incr('{shop}:rate:7').expire('{shop}:rate:7', 60).exec();
};

const routes = {
  async '/payments'() {
    await visit();
    if (REMEDY === 'database') {
      const { rowCount } = await sql("INSERT INTO payments VALUES ('a7') ON CONFLICT DO NOTHING");
      return rowCount ? 201 : 409;
    }
    const { result, isReplicated } = await write('set', '{shop}:paid:7', '1', 'EX', DAY, 'NX');
    if (!result) return 409;
    if (!isReplicated) return redis.del('{shop}:paid:7').then(() => 503);
    await sql("INSERT INTO payments VALUES ('a7')");
    return 201;
  },

  // The mistake: the client's idempotency key is only in Redis.
  async '/transfers'({ headers }) {
    const key = headers['idempotency-key'];
    await sql("INSERT INTO attempts VALUES ('transfer')");
    if (await redis.set(`{shop}:seen:${key}`, '1', 'EX', 600, 'NX')) {
      await sql('INSERT INTO payments VALUES ($1)', key);
    }
    return 201;
  },

  // The mistake: the unique index stops a retry, but a new request gets the forgotten number.
  async '/tickets'({ headers }) {
    const number = await redis.incr('{shop}:ticket-number');
    const key = headers['idempotency-key'];
    await sql('INSERT INTO tickets VALUES ($1, $2) ON CONFLICT DO NOTHING', key, number);
    return 201;
  },

  async '/orders'() {
    await visit();
    if (REMEDY === 'database') {
      await sql("INSERT INTO orders VALUES (nextval('order_numbers'))");
      return 201;
    }
    const { result, isReplicated } = await write('incr', '{shop}:order-number');
    if (!isReplicated) return 503;
    await sql('INSERT INTO orders VALUES ($1)', result);
    return 201;
  },

  async '/invoices'() {
    const job = randomUUID();
    if (REMEDY === 'database') await sql('INSERT INTO outbox (job) VALUES ($1)', job);
    const { isReplicated } = await write('lpush', '{shop}:jobs', `invoice ${job}`);
    return isReplicated ? 202 : 503;
  },

  // Its job only sends an email, so the data is the same whether or not that job is done.
  async '/welcomes'() {
    await sql('INSERT INTO reminders DEFAULT VALUES');
    await redis.lpush('{shop}:jobs', 'welcome');
    if (REMEDY === 'enqueue-again') redis.once('ready', () => redis.lpush('{shop}:jobs', 'welcome'));
    return 202;
  },

  // At most one reminder in ten minutes. A second one after a failover does no harm.
  async '/reminders'() {
    await visit();
    if (await redis.set('{shop}:reminded:7', '1', 'EX', 600, 'NX')) {
      await sql('INSERT INTO reminders DEFAULT VALUES');
    }
    return 200;
  },

  async '/quotes'() {
    await visit();
    if (!(await redis.get('{shop}:rates'))) {
      await redis.set('{shop}:rates', await (await fetch(`${WORK_URL}/rates`)).text(), 'EX', DAY);
    }
    await sql('INSERT INTO orders VALUES (0)');
    return 200;
  },

  // The mistake: it confirms the parcel even if Redis is away.
  async '/events'() {
    if (redis.status === 'ready') await redis.lpush('{shop}:jobs', `invoice ${randomUUID()}`).catch(report);
    return 202;
  },
  async '/parcels'() {
    const { rows } = await sql('INSERT INTO parcels DEFAULT VALUES RETURNING id');
    if (redis.status === 'ready') await redis.lpush('{shop}:jobs', `label ${rows[0].id}`).catch(report);
    return 202;
  },
};

const jobs = {
  invoice: (job) =>
    sql(
      'WITH done AS (DELETE FROM outbox WHERE job = $1) INSERT INTO invoices VALUES ($1) ON CONFLICT DO NOTHING',
      job,
    ),
  welcome: () => redis.publish('mail', 'welcome'),
  label: (id) => sql('UPDATE parcels SET labelled = true WHERE id = $1', id),
};

const work = async () => {
  const [, entry] = (await redis.brpop('{shop}:jobs', 1)) ?? [];
  const [kind, argument] = entry?.split(' ') ?? [];
  if (kind) await jobs[kind](argument);
  if (kind || REMEDY !== 'database') return;
  const { rows } = await sql('SELECT job FROM outbox WHERE due < now()');
  for (const { job } of rows) await redis.lpush('{shop}:jobs', `invoice ${job}`);
};

if (role === 'web') {
  createServer(async (request, response) => {
    const status = await routes[request.url](request).catch((error) => report(error) ?? 500);
    response.writeHead(status).end();
  }).listen(PORT, '127.0.0.1');
}
while (role === 'worker') await work().catch((error) => report(error) ?? sleep(200));
