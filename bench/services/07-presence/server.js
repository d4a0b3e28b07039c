import { randomUUID } from 'node:crypto';
import { bodyParser } from '@koa/bodyparser';
import Router from '@koa/router';
import Koa from 'koa';
import { withRedis } from './redis.js';

// Browsers send a heartbeat every ten seconds, and a viewer disappears after thirty without one.
const PRESENT_MS = 30000;

const app = new Koa({ keys: [process.env.COOKIE_SECRET ?? 'development-only'] });
const router = new Router();

router.post('/sessions', async (ctx) => {
  const sid = randomUUID();
  const viewer = `guest-${randomUUID().slice(0, 8)}`;
  await withRedis((redis) => redis.set(`session:${sid}`, viewer, { EX: 86400 }));
  ctx.cookies.set('sid', sid, { signed: true, sameSite: 'lax' });
  ctx.body = { viewer };
});

async function authenticate(ctx, next) {
  const sid = ctx.cookies.get('sid', { signed: true });
  ctx.state.viewer = sid && (await withRedis((redis) => redis.get(`session:${sid}`)));
  ctx.assert(ctx.state.viewer, 401, 'Please start a session.');
  await next();
}

async function throttle(ctx, next) {
  const key = `rate:${ctx.state.viewer}:${Math.floor(Date.now() / 60000)}`;
  const [hits] = await withRedis((redis) => redis.multi().incr(key).expire(key, 120).exec());
  ctx.assert(hits <= 6000, 429, 'Please slow down.');
  await next();
}

router.post('/heartbeats', authenticate, throttle, async (ctx) => {
  const { page } = ctx.request.body;
  ctx.assert(typeof page === 'string' && page.length <= 200, 400, 'Name the page.');
  const key = `presence:${page}`;
  const now = Date.now();
  const replies = await withRedis((redis) =>
    redis
      .multi()
      .zAdd(key, { score: now, value: ctx.state.viewer })
      .zRemRangeByScore(key, 0, now - PRESENT_MS)
      .pExpire(key, PRESENT_MS)
      .zRange(key, 0, -1)
      .exec(),
  );
  ctx.body = { page, viewers: replies.at(-1) };
});

app.on('error', (err) => console.error(err.message));
app.use(bodyParser()).use(router.routes()).listen(Number(process.env.PORT), '127.0.0.1');
