// The service of `proxy.ts query`. Each request sends many small reads, and appends the
// microseconds that one took to the file in TIMES.
import { appendFileSync } from 'node:fs';
import { createServer } from 'node:http';
import pg from 'pg';

const READS = 200;
const DIRECT_REQUESTS = 30;
const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL, allowExitOnIdle: true });

const handleRequest = async () => {
  const client = await pool.connect();
  const began = performance.now();
  for (let read = 0; read < READS; read += 1) {
    await client.query('SELECT price FROM prices WHERE id = $1', [1]);
  }
  appendFileSync(process.env.TIMES, `${(1_000 * (performance.now() - began)) / READS}\n`);
  await client.query('UPDATE totals SET sold = sold + 1');
  client.release();
};

const [mode] = process.argv.slice(2);
if (mode === 'serve') {
  createServer((_, response) => handleRequest().then(() => response.end())).listen(
    process.env.PORT,
    '127.0.0.1',
  );
} else {
  await pool.query(`
    CREATE TABLE prices (id int PRIMARY KEY, price int); INSERT INTO prices VALUES (1, 10);
    CREATE TABLE totals (id int PRIMARY KEY, sold int); INSERT INTO totals VALUES (1, 0)`);
}
if (mode === 'direct') {
  for (let request = 0; request < DIRECT_REQUESTS; request += 1) await handleRequest();
}
