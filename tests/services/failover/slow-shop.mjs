// A web service that is slow to start. It numbers each order in Redis, and stores it in PostgreSQL.
// Its pool keeps a connection after an error, so it stays on a primary that has been demoted.
import { createServer } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import pg from 'pg';
import { connect, report } from './client.mjs';

await sleep(15_000);
const redis = connect();
const database = new pg.Pool().on('error', report);
database.on('connect', (client) => client.on('error', report));

const order = async () => {
  const number = await redis.incr('orders');
  const client = await database.connect();
  return client.query('INSERT INTO orders VALUES ($1)', [number]).finally(() => client.release());
};

createServer(async (_, response) => {
  response.writeHead((await order().catch(report)) ? 201 : 500).end();
}).listen(process.env.PORT, '127.0.0.1');
