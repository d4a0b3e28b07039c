import rateLimit from '@fastify/rate-limit';
import Fastify from 'fastify';
import { connectRedis, db } from './clients.js';

const app = Fastify({ logger: { level: 'warn' } });
const redis = connectRedis({ commandTimeout: 500, socketTimeout: 3000, enableOfflineQueue: false });
await app.register(rateLimit, { redis, max: 6000, timeWindow: '1 minute', skipOnError: true });

const schema = {
  headers: { type: 'object', required: ['idempotency-key'] },
  body: {
    type: 'object',
    required: ['sku', 'quantity'],
    properties: {
      sku: { type: 'string' },
      quantity: { type: 'integer', minimum: 1, maximum: 100 },
    },
  },
};

app.post('/orders', { schema }, async (request, reply) => {
  const key = request.headers['idempotency-key'];
  try {
    await db.query(
      `
      WITH placed AS (
        INSERT INTO orders (idempotency_key, sku, quantity, total_cents)
        SELECT $1, sku, $3::int, cents * $3::int FROM products WHERE sku = $2
        ON CONFLICT (idempotency_key) DO NOTHING RETURNING id, sku, quantity
      ), taken AS (
        UPDATE products SET stock = stock - placed.quantity FROM placed WHERE products.sku = placed.sku
      )
      INSERT INTO outbox (order_id) SELECT id FROM placed`,
      [key, request.body.sku, request.body.quantity],
    );
    const { rows } = await db.query(
      'SELECT id, total_cents FROM orders WHERE idempotency_key = $1',
      [key],
    );
    return rows.length
      ? reply.code(201).send(rows[0])
      : reply.code(404).send({ error: 'There is no such product.' });
  } catch (err) {
    if (err.code === '23514') return reply.code(409).send({ error: 'The product is sold out.' });
    request.log.error(err.message);
    return reply.code(503).send({ error: 'Please try again with the same key.' });
  }
});

await app.listen({ host: '127.0.0.1', port: Number(process.env.PORT) });
