const Koa = require('koa');
const Router = require('@koa/router');
const { bodyParser } = require('@koa/bodyparser');
const Redis = require('ioredis');
const { pool, through, createBoss } = require('./store');

const boss = createBoss();
const cache = new Redis(process.env.REDIS_URL, {
  connectTimeout: 2000,
  commandTimeout: 300,
  socketTimeout: 2000,
  enableOfflineQueue: false,
  reconnectOnError: (error) => error.message.startsWith('READONLY'),
}).on('error', (error) => console.warn(error.message));

async function rewardFor(code) {
  const cached = await cache.get(`reward:${code}`).catch(() => null);
  if (cached) return Number(cached);
  const { rows } = await pool.query('SELECT reward FROM members WHERE code = $1', [code]);
  if (rows.length) await cache.set(`reward:${code}`, rows[0].reward, 'EX', 5).catch(() => {});
  return rows[0]?.reward;
}

const router = new Router().post('/referrals', async (ctx) => {
  const { email, code } = ctx.request.body;
  ctx.assert(
    typeof email === 'string' && email.includes('@') && typeof code === 'string',
    400,
    'Send an email and a code.',
  );
  const reward = await rewardFor(code);
  ctx.assert(reward, 404, 'There is no such code.');

  const client = await pool.connect();
  let committed = false;
  try {
    await client.query('BEGIN');
    const { rowCount } = await client.query(
      'INSERT INTO referrals VALUES ($1, $2, $3) ON CONFLICT DO NOTHING',
      [email, code, reward],
    );
    if (rowCount) {
      await boss.send(
        'reward',
        { email },
        { db: through(client), retryLimit: 100, retryDelay: 2, expireInSeconds: 15 },
      );
    }
    await client.query('COMMIT');
    committed = true;
  } finally {
    client.release(!committed);
  }
  ctx.status = 202;
  ctx.body = { email };
});

const app = new Koa().use(bodyParser()).use(router.routes());
app.on('error', (error) => console.warn(error.message));
boss.start().then(() => app.listen(Number(process.env.PORT), '127.0.0.1'));
