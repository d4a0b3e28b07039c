// A lending library, for the tests of the causes of races. Each mistake stands among harmless
// queries that look like a better cause. `library.mjs migrate` makes the tables.
import { randomUUID } from 'node:crypto';
import { createServer } from 'node:http';
import { sql, transaction } from './database.mjs';

const { MAIL_URL, PORT, REDIS_URL, SESSIONS } = process.env;

const SCHEMA = [
  'CREATE TABLE branches (id int PRIMARY KEY, books int, visits int)',
  'INSERT INTO branches VALUES (1, 1, 0)',
  'CREATE TABLE books (id int PRIMARY KEY, fee int, is_reserved boolean, requests int)',
  'INSERT INTO books VALUES (1, 2, false, 0)',
  'CREATE TABLE members (id int PRIMARY KEY, debt int, welcomed_at timestamp NULL)',
  'INSERT INTO members VALUES (1, 0, NULL)',
  'CREATE TABLE reviews (book int)',
  'CREATE TABLE waiting_list (book int)',
  'CREATE TABLE loans (member_id int, weeks int)',
  'CREATE TABLE cards (member_id int)',
  'CREATE TABLE shelves (id int PRIMARY KEY, is_counted boolean)',
  'INSERT INTO shelves VALUES (1, false), (2, false)',
  'CREATE TABLE inventories (branch int)',
  'CREATE TABLE sessions (id varchar(50) PRIMARY KEY, made timestamp(3) DEFAULT current_timestamp(3))',
];

if (process.argv[2] === 'migrate') {
  for (const statement of SCHEMA) await sql(statement);
  process.exit();
}

const redis = REDIS_URL && new (await import('ioredis')).Redis(REDIS_URL).on('error', () => {});

/** Most routes read the branch first, and nothing depends on that read. */
const inTransaction = (work) => async () => {
  let status;
  await transaction(async (inside) => {
    await inside('SELECT books FROM branches');
    status = await work(inside);
  });
  return status;
};

const countShelf = (id) => async () => {
  if (!(await sql(`UPDATE shelves SET is_counted = true WHERE id = ${id} AND NOT is_counted`))) return;
  if (await sql('SELECT id FROM shelves WHERE NOT is_counted')) return;
  await sql('INSERT INTO inventories VALUES (1)');
};

const ticketsInMemory = new Set();

/** A session is kept in the database for good or for two seconds, or in memory for one request. */
const isLoggedIn = (session) => {
  if (SESSIONS === 'single-use') return ticketsInMemory.delete(session);
  const isYoung = SESSIONS === 'short' ? "made > now() - interval '2 s'" : 'true';
  return sql(`SELECT id FROM sessions WHERE id = $1 AND ${isYoung}`, [session]);
};

/** A handler may resolve to a status. */
const ROUTES = {
  '/discard': inTransaction(async (inside) => {
    if (!(await inside('SELECT id FROM books'))) return 404;
    await inside('DELETE FROM books');
    await inside('UPDATE branches SET books = books - 1');
    await inside('DELETE FROM reviews');
  }),
  '/review': inTransaction(async (inside) => {
    if (!(await inside('SELECT id FROM books'))) return 404;
    await inside('INSERT INTO reviews VALUES (1)');
  }),
  '/borrow': inTransaction(async (inside) => {
    if ((await inside('SELECT sum(weeks) FROM loans')) > 0) return 409;
    await inside('INSERT INTO loans VALUES (1, 4)');
  }),
  /** On MySQL, the read of the branch has fixed the snapshot before the lock. */
  '/borrow-locked': inTransaction(async (inside) => {
    await inside('SELECT id FROM members FOR UPDATE');
    if ((await inside('SELECT sum(weeks) FROM loans')) > 0) return 409;
    await inside('INSERT INTO loans VALUES (1, 4)');
  }),
  '/card': inTransaction(async (inside) => {
    if (!(await inside('SELECT member_id FROM cards'))) await inside('INSERT INTO cards VALUES (1)');
  }),
  '/welcome': async () => {
    if (!(await sql('SELECT id FROM members WHERE welcomed_at IS NULL'))) return;
    await sql('UPDATE members SET welcomed_at = now()');
    await fetch(`${MAIL_URL}/letters`, { method: 'POST', body: '{}' });
  },
  '/fee': async () => {
    if (await redis.get('fee')) return;
    await redis.set('fee', await sql('SELECT fee FROM books'), 'EX', 600);
  },
  '/raise-fee': async () => {
    await sql('UPDATE books SET fee = 3');
    await redis.del('fee');
  },
  /** This one is correct, but `/reserve` writes back an old count of its requests. */
  '/wait': inTransaction(async (inside) => {
    if (await inside('SELECT is_reserved FROM books FOR UPDATE')) return;
    await inside('INSERT INTO waiting_list VALUES (1)');
    await inside('UPDATE books SET requests = requests + 1');
  }),
  '/reserve': inTransaction(async (inside) => {
    const requests = await inside('SELECT requests FROM books');
    await inside(`UPDATE books SET is_reserved = true, requests = ${requests}`);
  }),
  /** It loses two updates. */
  '/return-late': async () => {
    const visits = await sql('SELECT visits FROM branches');
    const debt = await sql('SELECT debt FROM members');
    await sql(`UPDATE branches SET visits = ${visits + 1}`);
    await sql(`UPDATE members SET debt = ${debt + 1}`);
  },
  /** Holding its first read does not hold its second. */
  '/fine': async () => {
    const [, debt] = await Promise.all([sql('SELECT fee FROM books'), sql('SELECT debt FROM members')]);
    await sql(`UPDATE members SET debt = ${debt + 1}`);
  },
/** Its first write goes to the row that it has read, but does not depend on that read. */
  '/charge': inTransaction(async (inside) => {
    const debt = await inside('SELECT debt FROM members');
    await inside('UPDATE members SET welcomed_at = now()');
    await inside(`UPDATE members SET debt = ${debt + 1}`);
  }),
/** Whoever counts the last shelf files the inventory, so neither does that by itself. */
  '/count/1': countShelf(1),
  '/count/2': countShelf(2),
  '/login': async (_, response) => {
    const session = randomUUID();
    ticketsInMemory.add(session);
    await sql('INSERT INTO sessions (id) VALUES ($1)', [session]);
    response.setHeader('set-cookie', `session=${session}`);
  },
  /** This one is correct. */
  '/visit': async ({ headers }) => {
    if (!(await isLoggedIn(headers.cookie?.split('=')[1]))) return 403;
    await sql('UPDATE branches SET visits = visits + 1');
  },
};

createServer(async (request, response) => {
  try {
    response.writeHead((await ROUTES[request.url](request, response)) ?? 200);
  } catch (error) {
    process.stderr.write(`${error.message}\n`);
    response.writeHead(500);
  }
  response.end();
}).listen(PORT, '127.0.0.1');
