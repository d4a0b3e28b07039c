// A hotel's front desk, for the tests of the serial check. Unlike hotel.mjs, it has several routes.
// `front-desk.mjs migrate` makes the tables. Without that word, it serves the routes with their
// mistakes, or without them if the variable MENDED is set.
//
// Every text that it stores begins with `private-`, so that a test can search for leaks.
import { randomUUID } from 'node:crypto';
import { createServer } from 'node:http';

const [mode] = process.argv.slice(2);
const isMended = process.env.MENDED !== undefined;
const { DATABASE_URL, REDIS_URL, PORT } = process.env;
const { sql, transaction } = DATABASE_URL ? await import('./database.mjs') : {};
const redis = REDIS_URL && new (await import('ioredis')).Redis(REDIS_URL).on('error', () => {});

const SCHEMA = [
  'CREATE TABLE sessions (id varchar(50) PRIMARY KEY, csrf varchar(50))',
  'CREATE TABLE stays (id int PRIMARY KEY, guest varchar(50), room varchar(50))',
  "INSERT INTO stays VALUES (1, 'private-ann', 'private-attic')",
  'CREATE TABLE reviews (id serial PRIMARY KEY, token varchar(50))',
  'CREATE TABLE suites (id int PRIMARY KEY, guest varchar(50))',
  'INSERT INTO suites VALUES (1, NULL)',
  'CREATE TABLE tills (id int PRIMARY KEY, cash int)',
  'INSERT INTO tills VALUES (1, 100), (2, 100)',
  'CREATE TABLE traces (id serial PRIMARY KEY)',
  'CREATE TABLE bills (stay int)',
];

/** It checks before it inserts, so two calls at once can bill one stay twice. */
const BILLING = `CREATE FUNCTION bill(id int) RETURNS text LANGUAGE sql AS $$
  INSERT INTO bills SELECT id WHERE NOT EXISTS (SELECT FROM bills WHERE stay = id);
  SELECT 'billed' $$`;

if (mode === 'migrate') {
  for (const statement of SCHEMA) await sql(statement);
  if (DATABASE_URL.startsWith('postgres')) await sql(BILLING);
  process.exit();
}

/** ioredis sends a command again if its reply is lost, so a plain INCR could count twice. */
const COUNT_ONCE = "return redis.call('SADD', KEYS[2], ARGV[1]) == 1 and redis.call('INCR', KEYS[1])";

const newToken = () => `private-${randomUUID()}`;

const logIn = async (_, response) => {
  const [session, csrf] = [newToken(), newToken()];
  await sql(`INSERT INTO sessions VALUES ('${session}', '${csrf}')`);
  response.setHeader('set-cookie', [`session=${session}; HttpOnly`, `csrf=${csrf}`]);
};

const withLogin = (handle) => async ({ headers }) => {
  const session = /\bsession=([\w-]+)/.exec(headers.cookie ?? '')?.[1];
  const csrf = await sql(`SELECT csrf FROM sessions WHERE id = '${session}'`);
  return csrf === headers['x-csrf-token'] ? handle() : 403;
};

/** Like many ORMs, it saves the whole row, with the column that it has not changed. */
const editStay = (column, value, otherColumn) => () =>
  transaction(async (inside) => {
    const other = await inside(`SELECT ${otherColumn} FROM stays${isMended ? ' FOR UPDATE' : ''}`);
    await inside(`UPDATE stays SET ${column} = '${value}', ${otherColumn} = '${other}'`);
  });

const claimSuite = (guest) => async () => {
  const changed = await sql(`UPDATE suites SET guest = '${guest}' WHERE guest IS NULL`);
  return changed > 0 ? 200 : 409;
};

/** Two of these in opposite directions can deadlock. */
const moveCash = (from, to) => () =>
  transaction(async (inside) => {
    await inside(`UPDATE tills SET cash = cash - 10 WHERE id = ${from}`);
    await inside(`UPDATE tills SET cash = cash + 10 WHERE id = ${to}`);
  });

/** A handler may resolve to a status. */
const ROUTES = {
  '/login': logIn,
  '/rename': withLogin(editStay('guest', 'private-bob', 'room')),
  '/move': withLogin(editStay('room', 'private-cellar', 'guest')),
  '/review': async () => {
    await sql(`INSERT INTO reviews (token) VALUES ('${newToken()}')`);
  },
  '/bill': async () => {
    await sql('SELECT bill(id) FROM stays WHERE id = 1');
  },
  '/claim/ann': claimSuite('private-ann'),
  '/claim/bob': claimSuite('private-bob'),
  '/cash/in': moveCash(1, 2),
  '/cash/out': moveCash(2, 1),
  /** Only every third tip is traced. A restore does not reset the sequence that counts them. */
  '/tip': () =>
    transaction(async (inside) => {
      await inside('UPDATE tills SET cash = cash + 1 WHERE id = 1');
      await inside(
        "INSERT INTO traces SELECT id FROM nextval('traces_id_seq') AS id WHERE id % 3 = 0",
      );
    }),
  '/vote': async () => {
    if (isMended) await redis.eval(COUNT_ONCE, 2, 'votes', 'ballots', newToken());
    else await redis.set('votes', Number(await redis.get('votes')) + 1);
  },
};

createServer(async (request, response) => {
  try {
    const handle = ROUTES[request.url] ?? (() => 404);
    response.writeHead((await handle(request, response)) ?? 200);
  } catch (error) {
    process.stderr.write(`${error.message}\n`);
    response.writeHead(500);
  }
  response.end();
}).listen(PORT, '127.0.0.1');
