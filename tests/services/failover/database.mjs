// node database.mjs FORM: a web service that keeps its orders in PostgreSQL.
import { createServer } from 'node:http';
import pg from 'pg';

const form = process.argv[2];
const report = (error) => console.error(error.message);

const FORMS = {
  pool: () => new pg.Pool({ query_timeout: 4_000, connectionTimeoutMillis: 8_000 }),
  'one-connection': async () => {
    const client = new pg.Client();
    await client.connect();
    return client;
  },
};

if (form === 'setup') {
  await new pg.Pool({ allowExitOnIdle: true }).query('CREATE TABLE orders (id serial PRIMARY KEY)');
} else {
  const database = (await FORMS[form]()).on('error', report);
  createServer(async (_, response) => {
    const result = await database.query('INSERT INTO orders DEFAULT VALUES').catch(report);
    response.writeHead(result ? 201 : 500).end();
  }).listen(process.env.PORT, '127.0.0.1');
}
