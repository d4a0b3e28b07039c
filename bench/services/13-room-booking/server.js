import { bodyParser } from '@koa/bodyparser';
import Router from '@koa/router';
import { Redis } from 'ioredis';
import Koa from 'koa';
import pg from 'pg';
import { withLock } from './lock.js';

const redis = new Redis(process.env.REDIS_URL, {
  connectTimeout: 2000,
  socketTimeout: 2000,
  maxRetriesPerRequest: 0,
  retryStrategy: (attempt) => Math.min(attempt * 100, 1000),
  reconnectOnError: (error) => error.message.includes('READONLY'),
}).on('error', (error) => console.warn('redis:', error.message));

// pool.query() drops a connection on any error, so none stays on an old primary.
const db = new pg.Pool({
  connectionString: process.env.DATABASE_URL,
  connectionTimeoutMillis: 2000,
  query_timeout: 3000,
  max: 4,
}).on('error', (error) => console.warn('postgres:', error.message));

const router = new Router();

router.get('/health', (ctx) => {
  ctx.body = { ok: true };
});

router.get('/rooms', async (ctx) => {
  const cached = await redis.get('cache:rooms').catch(() => null);
  ctx.body = cached ? JSON.parse(cached) : (await db.query('SELECT * FROM rooms ORDER BY id')).rows;
  if (!cached) redis.set('cache:rooms', JSON.stringify(ctx.body), 'EX', 60).catch(() => {});
});

// Books the next free slot. The lock avoids collisions, and the unique index has the last word.
router.post('/rooms/:id/bookings', async (ctx) => {
  const room = Number(ctx.params.id);
  ctx.body = await withLock(redis, `lock:room:${room}`, async () => {
    const next = await db.query(
      'SELECT coalesce(max(slot), 0) + 1 AS slot FROM bookings WHERE room_id = $1',
      [room],
    );
    const { rows } = await db.query(
      'INSERT INTO bookings (room_id, slot, team) VALUES ($1, $2, $3) RETURNING id, slot',
      [room, next.rows[0].slot, ctx.request.body.team],
    );
    return rows[0];
  });
  ctx.status = 201;
});

router.post('/rooms/:id/waitlist', async (ctx) => {
  const { rows } = await db.query(
    'INSERT INTO waitlist (room_id, team) VALUES ($1, $2) RETURNING id',
    [ctx.params.id, ctx.request.body.team],
  );
  ctx.status = 201;
  ctx.body = rows[0];
});

router.post('/rooms/:id/faults', async (ctx) => {
  const { rows } = await db.query(
    'INSERT INTO faults (room_id, description) VALUES ($1, $2) RETURNING id',
    [ctx.params.id, ctx.request.body.description],
  );
  ctx.status = 201;
  ctx.body = rows[0];
});

new Koa()
  .use(async (ctx, next) => {
    try {
      await next();
    } catch (error) {
      console.error(error.message);
      ctx.status = error.status ?? (error.code?.startsWith?.('23') ? 409 : 503);
      ctx.body = { error: error.message };
    }
  })
  .use(bodyParser())
  .use(router.routes())
  .listen(process.env.PORT ?? 3000, '127.0.0.1');
