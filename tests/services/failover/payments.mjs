// node payments.mjs FORM: a web service that claims an idempotency key in Redis, and stores the
// payment in PostgreSQL. The form `keeps-key` does not give the key up when that fails.
import { createServer } from 'node:http';
import { Redis } from 'ioredis';
import pg from 'pg';

const form = process.argv[2];
const report = (error) => console.error(error.message);

const serve = () => {
  const redis = new Redis(process.env.REDIS_URL).on('error', report);
  const database = new pg.Pool().on('error', report);
  const pay = async (key) => {
    if (!(await redis.set(`seen:${key}`, '1', 'EX', 86_400, 'NX'))) return 200;
    try {
      await database.query('INSERT INTO payments VALUES ($1) ON CONFLICT DO NOTHING', [key]);
      return 201;
    } catch (error) {
      if (form !== 'keeps-key') await redis.del(`seen:${key}`);
      throw error;
    }
  };
  createServer(async ({ headers }, response) => {
    response.writeHead((await pay(headers['idempotency-key']).catch(report)) ?? 503).end();
  }).listen(process.env.PORT, '127.0.0.1');
};

if (form === 'setup') {
  await new pg.Pool({ allowExitOnIdle: true }).query('CREATE TABLE payments (key text UNIQUE)');
} else {
  serve();
}
