/**
 * A correct web shop with ten requests and 100 tables, for bench/requests.ts.
 * `service.ts migrate ROWS` creates the tables with that many rows in each, and `service.ts`
 * serves.
 */
import { appendFileSync } from 'node:fs';
import { createServer } from 'node:http';
import pg from 'pg';

const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL }).on('error', () => {});
pool.on('connect', (client) => client.on('error', () => {}));

const TABLES: Readonly<Record<string, string>> = {
  users: "name text NOT NULL DEFAULT '', email text NOT NULL DEFAULT ''",
  accounts: 'balance int NOT NULL DEFAULT 100',
  entries: 'account int NOT NULL DEFAULT 1, amount int NOT NULL DEFAULT 0',
  stock: 'units int NOT NULL DEFAULT 1',
  orders: "state text NOT NULL DEFAULT 'open', token uuid NOT NULL DEFAULT gen_random_uuid()",
  payments: 'order_id int NOT NULL DEFAULT 0',
  coupons: 'is_used boolean NOT NULL DEFAULT false',
  reviews: "author int UNIQUE, body text NOT NULL DEFAULT ''",
  ...Object.fromEntries(
    Array.from({ length: 92 }, (_, index) => [
      `archive_${index}`,
      'note text NOT NULL DEFAULT md5(random()::text)',
    ]),
  ),
};

const migrate = async (rows: number): Promise<void> => {
  for (const [name, columns] of Object.entries(TABLES)) {
    await pool.query(
      `CREATE TABLE ${name} (id serial PRIMARY KEY, ${columns}, created timestamptz NOT NULL DEFAULT now());
       INSERT INTO ${name} SELECT FROM generate_series(1, ${rows})`,
    );
  }
  await pool.end();
};

type Query = (sql: string) => Promise<Record<string, unknown> | undefined>;

const book = async (query: Query, amount: number): Promise<number> => {
  const account = await query('SELECT balance FROM accounts WHERE id = 1 FOR UPDATE');
  const balance = Number(account?.['balance']) + amount;
  if (balance < 0) return 409;
  await query(`UPDATE accounts SET balance = ${balance} WHERE id = 1`);
  await query(`INSERT INTO entries (amount) VALUES (${amount})`);
  return 201;
};

const isOrderOpen = async (query: Query): Promise<boolean> =>
  (await query('SELECT state FROM orders WHERE id = 7 FOR UPDATE'))?.['state'] === 'open';

/** Each handler runs in a transaction, which is rolled back unless it returns a success. */
const ROUTES: Readonly<Record<string, (query: Query) => Promise<number>>> = {
  async '/orders'(query) {
    const item = await query('SELECT units FROM stock WHERE id = 1 FOR UPDATE');
    if (item?.['units'] === 0) return 409;
    await query('UPDATE stock SET units = units - 1 WHERE id = 1');
    await query('INSERT INTO orders DEFAULT VALUES');
    return 201;
  },
  async '/orders/7/pay'(query) {
    if (!(await isOrderOpen(query))) return 409;
    await query("UPDATE orders SET state = 'paid' WHERE id = 7");
    await query('INSERT INTO payments (order_id) VALUES (7)');
    return book(query, -60);
  },
  async '/orders/7/cancel'(query) {
    if (!(await isOrderOpen(query))) return 409;
    await query("UPDATE orders SET state = 'cancelled' WHERE id = 7");
    await query('UPDATE stock SET units = units + 1 WHERE id = 1');
    return 200;
  },
  async '/restock'(query) {
    await query('UPDATE stock SET units = units + 10 WHERE id = 1');
    return 200;
  },
  '/deposits': (query) => book(query, 50),
  '/withdrawals': (query) => book(query, -80),
  async '/coupons/1/redeem'(query) {
    const used = 'UPDATE coupons SET is_used = true WHERE id = 1 AND NOT is_used RETURNING id';
    return (await query(used)) ? book(query, 10) : 409;
  },
  async '/profile/name'(query) {
    await query("UPDATE users SET name = 'Ann' WHERE id = 1");
    return 200;
  },
  async '/profile/email'(query) {
    await query("UPDATE users SET email = 'ann@example.test' WHERE id = 1");
    return 200;
  },
  async '/reviews'(query) {
    await query('SELECT name FROM users WHERE id = 1');
    const review = 'INSERT INTO reviews (author) VALUES (1) ON CONFLICT DO NOTHING RETURNING id';
    return (await query(review)) ? 201 : 409;
  },
};

const handle = async (path: string): Promise<number> => {
  const client = await pool.connect();
  try {
    await client.query('BEGIN');
    const status = (await ROUTES[path]?.(async (sql) => (await client.query(sql)).rows[0])) ?? 404;
    await client.query(status < 400 ? 'COMMIT' : 'ROLLBACK');
    client.release();
    return status;
  } catch (error) {
    client.release(true);
    throw error;
  }
};

const [command, rows] = process.argv.slice(2);
if (command === 'migrate') {
  await migrate(Number(rows));
} else if (command === 'routes') {
  console.log(Object.keys(ROUTES).join('\n'));
} else {
  let latest: number | undefined;
  createServer(async (request, response) => {
    const now = performance.now();
    const { GAPS_FILE } = process.env;
    if (GAPS_FILE && latest !== undefined) appendFileSync(GAPS_FILE, `${now - latest}\n`);
    latest = now;
    response.statusCode = await handle(request.url ?? '').catch(() => 500);
    response.end();
  }).listen(Number(process.env.PORT), '127.0.0.1');
}
