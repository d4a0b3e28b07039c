// A service whose requests only seem to share data: each returns the time that it has written, and
// renews the session once that is old. Only /copy depends on another request, which is /clear.
import { existsSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import pg from 'pg';

const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL, allowExitOnIdle: true });
const rowOf = async (sql, ...values) => (await pool.query(sql, values)).rows[0];
const read = (id) => rowOf('SELECT * FROM notes WHERE id = $1', id);
const write = async (id, body) => {
  await rowOf('UPDATE notes SET body = $2, at = now() WHERE id = $1 RETURNING at', id, body);
  return read(id);
};

const ROUTES = {
  '/title': () => write(1, 'title'),
  '/copy': async () => write(2, (await read(3)).body),
  '/clear': () => rowOf("UPDATE notes SET body = '' WHERE id IN (2, 3)"),
};

// The session gets old when two requests first overlap, since a clock would make that moment depend
// on the machine's speed. The file in OLD_SESSION tells the other instance.
let underWay = 0;

const handle = async ({ url }, response) => {
  underWay += 1;
  if (underWay > 1) writeFileSync(process.env.OLD_SESSION, '');
  const isSessionOld = existsSync(process.env.OLD_SESSION);
  const session = await rowOf("SELECT used_at < '2001-01-01' AS is_stale FROM sessions");
  if (isSessionOld && session.is_stale) await rowOf('UPDATE sessions SET used_at = now()');
  const reply = await ROUTES[url]();
  underWay -= 1;
  response.end(JSON.stringify(reply ?? {}));
};

if (process.argv[2] === 'migrate') {
  await pool.query(`
    CREATE TABLE sessions (id int PRIMARY KEY, used_at timestamp);
    CREATE TABLE notes (id int PRIMARY KEY, body text, at timestamp DEFAULT now());
    INSERT INTO sessions VALUES (1, '2000-01-01');
    INSERT INTO notes VALUES (1, 'a'), (2, 'b'), (3, 'c')`);
} else {
  createServer(handle).listen(process.env.PORT, '127.0.0.1');
}
