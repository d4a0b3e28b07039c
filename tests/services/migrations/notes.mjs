// A service with a slow migration. With the argument `migrate` it only migrates, with `serve` it only
// serves, and without one it does both. Each instance prints the random id that the migration has
// stored. With REGISTERS=yes, it also adds a row for itself. With KEY_FILE, the migration also
// writes its id to that file, and an instance does not start unless it finds the same one there.
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import pg from 'pg';

const { DATABASE_URL, HOST = '127.0.0.1', KEY_FILE, PORT, REGISTERS } = process.env;
const pool = new pg.Pool({ connectionString: DATABASE_URL }).on('error', () => {});

const storedId = async () => (await pool.query('SELECT id FROM origin')).rows[0].id;

const migrate = async () => {
  const client = await pool.connect();
  await client.query('SELECT pg_advisory_lock(1)');
  const { rows } = await client.query("SELECT to_regclass('notes') AS name");
  if (rows[0].name === null) {
    await client.query('CREATE TABLE instances (id serial)');
    await client.query('SELECT pg_sleep(5)');
    await client.query('CREATE TABLE origin AS SELECT md5(random()::text) AS id');
    await client.query('CREATE TABLE notes (id serial)');
    if (KEY_FILE) writeFileSync(KEY_FILE, await storedId());
  }
  await client.query('SELECT pg_advisory_unlock(1)');
  client.release();
};

if (process.argv[2] !== 'serve') await migrate();
if (process.argv[2] === 'migrate') process.exit(0);

if (REGISTERS) await pool.query('INSERT INTO instances DEFAULT VALUES');
if (KEY_FILE && readFileSync(KEY_FILE, 'utf8') !== (await storedId())) process.exit(1);
console.log(`migration ${await storedId()}`);

createServer(async (_, response) => {
  const stored = await pool.query('INSERT INTO notes DEFAULT VALUES').catch(() => undefined);
  response.writeHead(stored ? 201 : 500).end();
}).listen(PORT, HOST);
