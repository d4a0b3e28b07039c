/**
 * Uses each part of PostgreSQL's protocol that node-postgres has, for bench/postgres-drivers.ts.
 */
import pg from 'pg';

const db = new pg.Client(process.env.DATABASE_URL);
const insert = (id) =>
  db.query({
    name: 'insert',
    text: 'insert into items values ($1, $2)',
    values: [id, 'secret'.repeat(50_000)],
  });
await db.connect();
await db.query("listen news; notify news, 'secret'");
for (let id = 0; id < 8; id += 1) await insert(id);
await db.query('begin');
await insert(1).catch(() => db.query('rollback'));
await db.query({ text: 'select * from items', rows: 3 });
await db.query('delete from items where id < $1', [3]);
await db.end();
