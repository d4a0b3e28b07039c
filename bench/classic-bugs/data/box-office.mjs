// `box-office.mjs FORM` serves one of forms.mjs, with its lock in Redis and its data in PostgreSQL
// or MySQL. `box-office.mjs migrate` makes the tables.
import { randomUUID } from 'node:crypto';
import { createServer } from 'node:http';
import { FORMS } from './forms.mjs';

const form = process.argv[2];
const url = process.env.DATABASE_URL;
const isMysql = url.startsWith('mysql');
const pool = isMysql
  ? (await import('mysql2/promise')).createPool(url)
  : new (await import('pg')).default.Pool({ connectionString: url });
pool.on('error', () => {});

const withSql = async (use) => {
  const connection = await (isMysql ? pool.getConnection() : pool.connect());
  const sql = async (text) => {
    const result = await connection.query(text);
    const [row, count] = isMysql
      ? [result[0][0], result[0].affectedRows]
      : [result.rows[0], result.rowCount];
    return row ? Number(Object.values(row)[0]) : count;
  };
  return use(sql).finally(() => connection.release());
};

if (form === 'migrate') {
  await withSql(async (sql) => {
    await sql('CREATE TABLE shows (id int PRIMARY KEY, seats int, token int)');
    await sql('CREATE TABLE tickets (id serial PRIMARY KEY, show_id int REFERENCES shows (id))');
    await sql('CREATE TABLE redemptions (code text)');
    await sql('INSERT INTO shows VALUES (1, 500, 0)');
  });
  process.exit();
}

const { redis, LEASE } = await import('../redis.mjs');
const RELEASE = "return redis.call('GET', KEYS[1]) == ARGV[1] and redis.call('DEL', KEYS[1]) or 0";

/** A call that finds the lock taken gives up at once. */
const locked = async (work, key = 'show:1') => {
  const owner = randomUUID();
  if (!(await redis.set(key, owner, 'PX', LEASE, 'NX'))) return;
  await work(async () => (await redis.get(key)) === owner).finally(() =>
    redis.eval(RELEASE, 1, key, owner),
  );
};

const atomicOn = (sql) => async (work) => {
  await sql('BEGIN');
  await work().then(
    () => sql('COMMIT'),
    () => sql('ROLLBACK'),
  );
};

// `/buy` answers 409 if it has stored nothing. Any other path answers 200 even then, which only a
// test with an invariant lets pass.
createServer(async ({ url: path }, response) => {
  let hasInserted = false;
  const handle = (query) => {
    const sql = (text) => {
      hasInserted ||= text.startsWith('INSERT');
      return query(text);
    };
    return FORMS[form]({ locked, atomic: atomicOn(sql), sql });
  };
  const status = await withSql(handle).then(
    () => (path === '/buy' && !hasInserted ? 409 : 200),
    () => 500,
  );
  response.writeHead(status).end();
}).listen(process.env.PORT);
