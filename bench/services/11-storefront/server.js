import { randomBytes, scrypt } from 'node:crypto';
import { promisify } from 'node:util';
import express from 'express';
import session from 'express-session';
import { CachedStore } from './session-store.js';
import { query, redis, transaction } from './stores.js';

const app = express();
app.use(express.json());
app.get('/health', (_req, res) => res.json({ ok: true }));
app.use(
  session({
    store: new CachedStore(),
    secret: process.env.SESSION_SECRET ?? 'development-only',
    resave: false,
    saveUninitialized: false,
  }),
);

const audit = (db, customer, action, id) =>
  db.query('INSERT INTO audit_log (customer_id, action, subject_id) VALUES ($1, $2, $3)', [
    customer,
    action,
    id,
  ]);

app.post('/signup', async (req, res) => {
  const { email, password } = req.body;
  if (!email || !password)
    return res.status(400).json({ error: 'email and password are required' });
  const salt = randomBytes(16).toString('hex');
  const hash = await promisify(scrypt)(password, salt, 32);
  const { rows } = await query(
    'INSERT INTO customers (email, password_hash) VALUES ($1, $2) ON CONFLICT DO NOTHING RETURNING id',
    [email, `${salt}:${hash.toString('hex')}`],
  );
  if (!rows.length) return res.status(409).json({ error: 'already registered' });
  req.session.customer = rows[0].id;
  await promisify(req.session.save).call(req.session);
  res.status(201).json(rows[0]);
});

app.get('/products', async (_req, res) => {
  const cached = await redis.get('catalogue').catch(() => null);
  if (cached) return res.type('json').send(cached);
  const { rows } = await query('SELECT id, title, cents FROM products ORDER BY id');
  redis.set('catalogue', JSON.stringify(rows), 'EX', 30).catch(() => {});
  res.json(rows);
});

app.use(async (req, res, next) => {
  if (!req.session.customer) return res.status(401).json({ error: 'sign in first' });
  const key = `rate:${req.session.customer}:${Math.floor(Date.now() / 60_000)}`;
  const replies = await redis
    .multi()
    .incr(key)
    .expire(key, 120)
    .exec()
    .catch(() => null);
  if (replies?.[0][1] > 20_000) return res.status(429).json({ error: 'slow down' });
  next();
});

app.post('/orders', async (req, res) => {
  const { productId, quantity } = req.body;
  const { customer } = req.session;
  const key = req.get('Idempotency-Key');
  if (!key || !(quantity > 0))
    return res.status(400).json({ error: 'key and quantity are required' });
  const order = await transaction(async (db) => {
    const { rows } = await db.query(
      `INSERT INTO orders (customer_id, product_id, quantity, idempotency_key)
       VALUES ($1, $2, $3, $4) ON CONFLICT DO NOTHING RETURNING id`,
      [customer, productId, quantity, key],
    );
    if (!rows.length) {
      const old = await db.query(
        'SELECT id FROM orders WHERE customer_id = $1 AND idempotency_key = $2',
        [customer, key],
      );
      return old.rows[0];
    }
    await db.query('UPDATE products SET stock = stock - $2 WHERE id = $1', [productId, quantity]);
    await audit(db, customer, 'order.placed', rows[0].id);
    return rows[0];
  });
  res.status(201).json(order);
});

app.post('/products/:id/reviews', async (req, res) => {
  const review = await transaction(async (db) => {
    const { rows } = await db.query(
      'INSERT INTO reviews (customer_id, product_id, stars, body) VALUES ($1, $2, $3, $4) RETURNING id',
      [req.session.customer, req.params.id, req.body.stars, req.body.body],
    );
    await audit(db, req.session.customer, 'review.posted', rows[0].id);
    return rows[0];
  });
  res.status(201).json(review);
});

app.post('/addresses', async (req, res) => {
  const { rows } = await query(
    'INSERT INTO addresses (customer_id, street, city) VALUES ($1, $2, $3) RETURNING id',
    [req.session.customer, req.body.street, req.body.city],
  );
  res.status(201).json(rows[0]);
});

app.use((error, _req, res, next) => {
  if (res.headersSent) return next(error);
  console.error(error.message);
  res
    .status(error.code?.startsWith?.('23') ? 409 : (error.status ?? 503))
    .json({ error: 'request failed' });
});

app.listen(process.env.PORT ?? 3000, '127.0.0.1');
