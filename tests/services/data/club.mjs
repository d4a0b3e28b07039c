// A sports club, whose races hide in values that differ every time, in replies and in Redis.
// `club.mjs migrate` makes the tables, `club.mjs worker` sends notices, and MENDED=1 mends them all.
import { randomUUID } from 'node:crypto';
import { createServer } from 'node:http';
import { setTimeout } from 'node:timers/promises';
import pg from 'pg';

const { DATABASE_URL, MENDED, PORT, SECOND_MISTAKE, REDIS_URL } = process.env;
const { sql, transaction } = DATABASE_URL ? await import('./database.mjs') : {};
const redis = REDIS_URL && new (await import('ioredis')).Redis(REDIS_URL).on('error', () => {});

const SCHEMA = [
  'CREATE TABLE members (id serial PRIMARY KEY, secret text, bag jsonb, points int, tier int)',
  `INSERT INTO members VALUES (0, 'old', '[]', 0, 1)`,
  'CREATE TABLE receipts (id serial PRIMARY KEY, number text, points int)',
  'CREATE TABLE bonuses (name text PRIMARY KEY)',
  'CREATE TABLE lockers (id int PRIMARY KEY, member int UNIQUE)',
  'INSERT INTO lockers SELECT generate_series(1, 5)',
  'CREATE TABLE notices (text text)',
];

const inBar = async (work) => {
  const client = new pg.Client(Object.assign(new URL(DATABASE_URL), { pathname: '/bar' }).href);
  await client.on('error', () => {}).connect();
  await work((text) => client.query(text)).finally(() => client.end());
};

if (process.argv[2] === 'migrate') {
  for (const statement of SCHEMA) await sql(statement);
  if (process.argv[3] === 'bar') {
    await sql('CREATE DATABASE bar');
    await inBar((query) => query('CREATE TABLE tabs (id int PRIMARY KEY, drinks int); INSERT INTO tabs VALUES (1, 0)'));
  }
  process.exit();
}

while (process.argv[2] === 'worker') {
  if (await redis.brpop('notices', 1)) await sql(`INSERT INTO notices VALUES ('promoted')`);
}

/** The mended form lets only one request in at a time. */
const racy = (work) => async (member) => {
  if (!MENDED) return work(sql, member);
  let reply;
  await transaction(async (inside) => {
    await inside('SELECT id FROM members WHERE id = 0 FOR UPDATE');
    reply = await work(inside, member);
  });
  return reply;
};

let lastCoaching = Promise.resolve();

/** Each gives a status, a body, or nothing. */
const ROUTES = {
  join: async () => ({
    member: await sql(`INSERT INTO members (secret, bag) VALUES ($1, '[]') RETURNING id`, [randomUUID()]),
  }),
  secret: racy(async (query, member) => {
    await query('UPDATE members SET secret = $1 WHERE id = $2', [randomUUID(), member]);
  }),
  profile: racy(async (query, member) => {
    const secret = await query('SELECT secret FROM members WHERE id = $1', [member]);
    await query('UPDATE members SET secret = $1, tier = 2 WHERE id = $2', [secret, member]);
  }),
  bag: racy(async (query) => {
    const bag = await query('SELECT bag FROM members');
    await query('UPDATE members SET bag = $1', [JSON.stringify([...bag, { id: randomUUID(), at: new Date() }])]);
  }),
  receipt: racy(async (query) => {
    const last = await query('SELECT coalesce(max(id), 0) FROM receipts');
    await query('INSERT INTO receipts (number) VALUES ($1)', [`R-${last + 1}`]);
  }),
  bonus: racy(async (query) => {
    if (await query('SELECT name FROM bonuses')) return 409;
    await query('UPDATE members SET points = points + 50');
    await query(`INSERT INTO bonuses VALUES ('welcome')`);
  }),
  queue: racy(async (query) => {
    await query('UPDATE members SET points = points + 1');
    return { place: await query('SELECT points FROM members'), trace: randomUUID() };
  }),
  /** Its job begins long before its reply. */
  promote: racy(async (query) => {
    if ((await query('SELECT tier FROM members')) > 1) return 409;
    await redis.lpush('notices', 'promoted');
    await setTimeout(200);
    await query('UPDATE members SET tier = tier + 1');
  }),
  tier: async () => {
    if (await redis.get('tier:0')) return;
    await redis.set('tier:0', await sql('SELECT tier FROM members'), 'EX', 600, ...(MENDED ? ['NX'] : []));
  },
  upgrade: async () => {
    await sql('UPDATE members SET tier = 3');
    await (MENDED ? redis.set('tier:0', 3, 'EX', 600) : redis.del('tier:0'));
  },
  lap: async () => {
    await (MENDED ? redis.incr('laps') : redis.set('laps', Number(await redis.get('laps')) + 1));
  },
  swim: async () => {
    const swims = Number(await redis.hget('card:0', 'swims'));
    await (MENDED ? redis.hincrby('card:0', 'swims', 1) : redis.hset('card:0', 'swims', swims + 1));
    await sql('INSERT INTO receipts DEFAULT VALUES');
  },
  /** Its cache is read and overwritten too, and never expires. */
  score: async () => {
    await redis.get('points:0');
    await redis.set('points:0', await sql('UPDATE members SET points = points + 1 RETURNING points'));
  },
  /** It writes even if it refuses. */
  greet: racy(async (query, member) => {
    await query(`INSERT INTO notices VALUES ('seen')`);
    if (!(await query('SELECT id FROM members WHERE id = $1', [member]))) return 404;
    await query('INSERT INTO receipts DEFAULT VALUES');
  }),
  drink: () =>
    inBar(async (query) => {
      const [{ drinks }] = (await query('SELECT drinks FROM tabs')).rows;
      await query(`UPDATE tabs SET drinks = ${MENDED ? 'drinks' : drinks} + 1`);
    }),
  train: racy(async (query) => {
    await query('UPDATE members SET points = $1', [(await query('SELECT points FROM members')) + 5]);
    if (!SECOND_MISTAKE || (await query('SELECT text FROM notices'))) return;
    await query(`INSERT INTO notices VALUES ('first training')`);
  }),
  /** Its lock is in the memory of one instance. */
  coach: () => {
    lastCoaching = lastCoaching.catch(() => {}).then(() => ROUTES.train());
    return lastCoaching;
  },
  /** This one and the next are correct. */
  locker: () =>
    transaction(async (inside) => {
      const id = await inside('SELECT id FROM lockers WHERE member IS NULL ORDER BY id LIMIT 1 FOR UPDATE SKIP LOCKED');
      await inside('UPDATE lockers SET member = 0 WHERE id = $1', [id]);
    }).catch(() => 409),
  numbered: async () => {
    const number = await redis.incr('receipts');
    await transaction(async (inside) => {
      const points = await inside('UPDATE members SET points = points + 10 RETURNING points');
      await inside('INSERT INTO receipts (number, points) VALUES ($1, $2)', [`R-${number}`, points]);
    });
  },
};

createServer(async ({ url }, response) => {
  const [, route, member = 0] = url.split('/');
  const reply = await ROUTES[route]?.(member).catch((error) => {
    process.stderr.write(`${error.message}\n`);
    return 500;
  });
  if (typeof reply === 'number') response.writeHead(reply).end();
  else response.end(JSON.stringify(reply));
}).listen(PORT, '127.0.0.1');
