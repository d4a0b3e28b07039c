// A web service that numbers each order in Redis, and stores it in PostgreSQL.
import { createServer } from 'node:http';
import { Redis } from 'ioredis';
import pg from 'pg';

const report = (error) => console.error(error.message);

if (process.argv[2] === 'setup') {
  await new pg.Pool({ allowExitOnIdle: true }).query('CREATE TABLE orders (number integer)');
} else {
  const redis = new Redis(process.env.REDIS_URL).on('error', report);
  const database = new pg.Pool().on('error', report);
  createServer(async (_, response) => {
    const result = await redis
      .incr('orders')
      .then((number) => database.query('INSERT INTO orders VALUES ($1)', [number]))
      .catch(report);
    response.writeHead(result ? 201 : 500).end();
  }).listen(process.env.PORT, '127.0.0.1');
}
