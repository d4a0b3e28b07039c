import rateLimit from '@fastify/rate-limit';
import Fastify from 'fastify';
import { Redis } from 'ioredis';
import { inTransaction, pool } from './db.js';

const app = Fastify({ logger: { level: 'warn' } });
const redis = new Redis(process.env.REDIS_URL, {
  connectTimeout: 1000,
  socketTimeout: 1500,
  maxRetriesPerRequest: 0,
  enableOfflineQueue: false,
  reconnectOnError: (error) => error.message.includes('READONLY'),
});
redis.on('error', (error) => app.log.warn(error.message));
await app.register(rateLimit, { redis, max: 30_000, timeWindow: '1 minute', skipOnError: true });

const amount = (...more) => ({
  schema: {
    body: {
      type: 'object',
      required: ['cents', ...more],
      properties: {
        cents: { type: 'integer', minimum: 1 },
        to: { type: 'integer' },
        memo: { type: 'string' },
      },
    },
  },
});

async function book(db, wallet, cents, kind, memo) {
  await db.query('UPDATE wallets SET balance = balance + $2 WHERE id = $1', [wallet, cents]);
  const { rows } = await db.query(
    'INSERT INTO entries (wallet_id, cents, kind, memo) VALUES ($1, $2, $3, $4) RETURNING id',
    [wallet, cents, kind, memo],
  );
  return rows[0];
}

app.get('/health', async () => ({ ok: true }));

app.get('/wallets/:id', async ({ params }, reply) => {
  const { rows } = await pool.query('SELECT * FROM wallets WHERE id = $1', [params.id]);
  return rows[0] ?? reply.callNotFound();
});

app.post('/wallets/:id/deposits', amount(), async ({ params, body }, reply) => {
  reply.code(201);
  return inTransaction((db) => book(db, params.id, body.cents, 'deposit', body.memo));
});

app.post('/wallets/:id/withdrawals', amount(), async ({ params, body }, reply) => {
  reply.code(201);
  return inTransaction((db) => book(db, params.id, -body.cents, 'withdrawal', body.memo));
});

app.post('/wallets/:id/transfers', amount('to'), async ({ params, body }, reply) => {
  reply.code(201);
  return inTransaction(async (db) => {
    await db.query('SELECT 1 FROM wallets WHERE id IN ($1, $2) ORDER BY id FOR UPDATE', [
      params.id,
      body.to,
    ]);
    await book(db, body.to, body.cents, 'transfer-in', body.memo);
    return book(db, params.id, -body.cents, 'transfer-out', body.memo);
  });
});

app.setErrorHandler((error, request, reply) => {
  request.log.error(error.message);
  const status = error.code?.startsWith?.('23') ? 422 : (error.statusCode ?? 503);
  reply.code(status).send({ error: error.message });
});

await app.listen({ port: Number(process.env.PORT ?? 3000), host: '127.0.0.1' });
