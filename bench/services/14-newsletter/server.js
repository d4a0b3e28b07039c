import { serve } from '@hono/node-server';
import { Queue } from 'bullmq';
import { Hono } from 'hono';
import { connectRedis, sql } from './connections.js';

const mail = new Queue('mail', {
  connection: connectRedis({ socketTimeout: 2000, maxRetriesPerRequest: 0 }),
  defaultJobOptions: {
    attempts: 100,
    backoff: { type: 'fixed', delay: 2000 },
    removeOnComplete: true,
  },
});
mail.on('error', (error) => console.error(error.message));

const app = new Hono();

app.get('/health', (c) => c.json({ ok: true }));

app.post('/subscribers', async (c) => {
  const { email, list = 'weekly' } = await c.req.json();
  if (!email?.includes('@')) return c.json({ error: 'invalid email' }, 400);
  const { rows } = await sql.query(
    'INSERT INTO subscribers (email, list) VALUES ($1, $2) RETURNING id',
    [email, list],
  );
  const [{ id }] = rows;
  try {
    await mail.add('welcome', { id, list }, { jobId: `welcome-${id}` });
  } catch (error) {
    // A hiccup of the queue should not fail a sign-up.
    console.warn(`could not queue the welcome mail of ${id}: ${error.message}`);
  }
  return c.json({ id }, 201);
});

app.post('/campaigns', async (c) => {
  const { subject, body } = await c.req.json();
  if (!subject || !body) return c.json({ error: 'subject and body are required' }, 400);
  const { rows } = await sql.query(
    'INSERT INTO campaigns (subject, body) VALUES ($1, $2) RETURNING id',
    [subject, body],
  );
  return c.json(rows[0], 201);
});

app.post('/feedback', async (c) => {
  const { rating, comment } = await c.req.json();
  if (!Number.isInteger(rating)) return c.json({ error: 'invalid rating' }, 400);
  const { rows } = await sql.query(
    'INSERT INTO feedback (rating, comment) VALUES ($1, $2) RETURNING id',
    [rating, comment],
  );
  return c.json(rows[0], 201);
});

app.onError((error, c) => {
  console.error(error.message);
  return c.json({ error: 'unavailable' }, 503);
});

serve({ fetch: app.fetch, port: Number(process.env.PORT ?? 3000), hostname: '127.0.0.1' });
