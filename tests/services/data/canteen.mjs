// A canteen whose mistakes no single held query shows. `node canteen.mjs migrate` makes its tables.
import { randomUUID } from 'node:crypto';
import { createServer } from 'node:http';
import { Redis } from 'ioredis';
import { sql, transaction } from './database.mjs';

if (process.argv[2] === 'migrate') {
  await sql('CREATE TABLE cards (id int PRIMARY KEY, credit int, token bigint)');
  await sql('INSERT INTO cards VALUES (1, 900, 0)');
  await sql('CREATE SEQUENCE tokens');
  await sql('CREATE TABLE refills (receipt text PRIMARY KEY)');
  await sql('CREATE TABLE votes (guest text PRIMARY KEY)');
  await sql('CREATE TABLE specials (id serial PRIMARY KEY)');
  process.exit(0);
}

const redis = process.env.REDIS_URL && new Redis(process.env.REDIS_URL);
const RELEASE = "return redis.call('get', KEYS[1]) == ARGV[1] and redis.call('del', KEYS[1]) or 0";

/** Like many libraries, it throws if the lock has ended before its release. */
const locked = async (work) => {
  const owner = randomUUID();
  if (!(await redis.set('card:1', owner, 'PX', process.env.LOCK_TTL_MS, 'NX'))) return 409;
  const status = await work();
  if (!(await redis.eval(RELEASE, 1, 'card:1', owner))) throw new Error('the lock has ended');
  return status;
};

const ROUTES = {
  // Only the write checks the token.
  pay: () =>
    locked(async () => {
      const token = await sql("SELECT nextval('tokens')");
      const credit = await sql('SELECT credit FROM cards WHERE id = 1');
      const write = 'UPDATE cards SET credit = $1, token = $2 WHERE id = 1 AND token < $2';
      return (await sql(write, [credit - 5, token])) ? 200 : 409;
    }),
  // The second vote puts a special on the menu.
  async vote(_, guest) {
    await sql('INSERT INTO votes VALUES ($1) ON CONFLICT DO NOTHING', [guest]);
    const isWanted = (await sql('SELECT count(*)::int FROM votes')) >= 2;
    if (isWanted && !(await sql('SELECT id FROM specials'))) {
      await sql('INSERT INTO specials DEFAULT VALUES');
    }
    return 200;
  },
  // A repeated receipt does nothing, so only two different ones can lose an update.
  async refill({ receipt }) {
    await transaction(async (sql) => {
      if (!(await sql('INSERT INTO refills VALUES ($1) ON CONFLICT DO NOTHING', [receipt]))) return;
      const credit = await sql('SELECT credit FROM cards WHERE id = 1');
      await sql('UPDATE cards SET credit = $1 WHERE id = 1', [credit + 20]);
    });
    return 200;
  },
};

createServer(async ({ url, headers }, response) => {
  const [, route, guest] = url.split('/');
  const status = await ROUTES[route]?.(headers, guest).catch(() => 500);
  response.writeHead(status ?? 404).end();
}).listen(process.env.PORT, '127.0.0.1');
