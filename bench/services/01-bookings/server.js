const { randomUUID } = require('node:crypto');
const express = require('express');
const session = require('express-session');
const RedisStore = require('connect-redis').default;
const Redis = require('ioredis');
const { RateLimiterRedis, RateLimiterMemory } = require('rate-limiter-flexible');
const { transaction } = require('./db');

const redis = new Redis(process.env.REDIS_URL, {
  connectTimeout: 2000,
  commandTimeout: 2000,
  socketTimeout: 3000,
  maxRetriesPerRequest: 1,
  reconnectOnError: (err) => err.message.includes('READONLY'),
});
redis.on('error', (err) => console.error('Redis failed:', err.message));

const quota = { points: 6000, duration: 60 };
const limiter = new RateLimiterRedis({
  storeClient: redis,
  ...quota,
  insuranceLimiter: new RateLimiterMemory(quota),
});

const app = express();
app.use(express.json());
app.use(
  session({
    store: new RedisStore({ client: redis, disableTouch: true }),
    secret: process.env.SESSION_SECRET || 'development-only',
    resave: false,
    saveUninitialized: false,
    cookie: { maxAge: 86400000, sameSite: 'lax' },
  }),
);

app.post('/login', (req, res, next) => {
  req.session.guest = randomUUID();
  req.session.save((err) => (err ? next(err) : res.json({ guest: req.session.guest })));
});

app.post('/events/:id/bookings', async (req, res) => {
  const { guest } = req.session;
  if (!guest) return res.status(401).json({ error: 'Please log in.' });
  const key = req.get('Idempotency-Key');
  const seats = req.body?.seats;
  if (!key || !Number.isInteger(seats) || seats < 1 || seats > 10) {
    return res.status(400).json({ error: 'Send an Idempotency-Key and between 1 and 10 seats.' });
  }
  if (!(await limiter.consume(guest).catch(() => null)))
    return res.status(429).json({ error: 'Please slow down.' });

  const booking = await transaction(async (db) => {
    const event = await db.query('SELECT seats_left FROM events WHERE id = $1 FOR UPDATE', [
      req.params.id,
    ]);
    const known = await db.query(
      'SELECT id, seats FROM bookings WHERE guest = $1 AND request_key = $2',
      [guest, key],
    );
    if (known.rowCount) return known.rows[0];
    if (!event.rowCount || event.rows[0].seats_left < seats) return null;
    await db.query('UPDATE events SET seats_left = seats_left - $2 WHERE id = $1', [
      req.params.id,
      seats,
    ]);
    const {
      rows: [created],
    } = await db.query(
      'INSERT INTO bookings (guest, request_key, event_id, seats) VALUES ($1, $2, $3, $4) RETURNING id, seats',
      [guest, key, req.params.id, seats],
    );
    await db.query("INSERT INTO audit_log (actor, action, booking_id) VALUES ($1, 'booked', $2)", [
      guest,
      created.id,
    ]);
    return created;
  });
  if (!booking) return res.status(409).json({ error: 'These seats are not available.' });
  res.status(201).json(booking);
});

app.use((err, _req, res, _next) => {
  console.error(err.message);
  res.status(err.status || 503).json({ error: 'The request could not be completed.' });
});

app.listen(process.env.PORT, '127.0.0.1');
