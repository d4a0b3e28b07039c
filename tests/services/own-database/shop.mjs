// A shop whose settings are those of many projects: it reads DATABASE_URL only in production.
// `migrate` drops a column if the table exists, as a pending migration would.
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { Redis } from 'ioredis';

const settings = JSON.parse(readFileSync('settings.json', 'utf8'));
const isProduction = process.env.NODE_ENV === 'production';

const open = async (url) => {
  if (url.startsWith('mysql')) return (await import('mysql2/promise')).createPool(url);
  const pool = new (await import('pg')).default.Pool({ connectionString: url });
  return pool.on('error', () => {});
};

const database = await open(isProduction ? process.env.DATABASE_URL : settings.development);

if (process.argv[2] === 'migrate') {
  await database.query('CREATE TABLE IF NOT EXISTS orders (id serial, note text)');
  await database.query('ALTER TABLE orders DROP COLUMN note');
  process.exit();
}

const reportsUrl = process.env.REPORTS_URL ?? settings.reports;
const reports = reportsUrl && (await open(reportsUrl));
const redisUrl = settings.redis ?? process.env.REDIS_URL;
const redis = redisUrl && new Redis(redisUrl).on('error', () => {});
let requests = 0;

createServer(async (request, response) => {
  if (!request.headers.host.startsWith(settings.onlyHost ?? '')) return response.writeHead(400).end();
  if (request.url === '/login') return response.writeHead(307, { location: settings.appUrl }).end();
  if (request.url === '/link') return response.end(`${process.env.APP_URL}/orders`);
  try {
    if (request.method === 'POST') {
      requests += 1;
      await database.query('INSERT INTO orders (id) VALUES (DEFAULT)');
      const payments = process.env.PAYMENTS_URL ?? settings.payments;
      if (payments) await fetch(payments, { method: 'POST' });
      if (settings.telemetry) fetch(settings.telemetry, { method: 'POST' }).catch(() => {});
      if (settings.invoice) writeFileSync(settings.invoice, 'of the test');
      if (redis) await redis.set('last-order', 'new');
      if (reports && requests > (settings.reportsAfter ?? 0)) await reports.query('SELECT 1');
    }
    response.writeHead(201).end();
  } catch {
    response.writeHead(500).end();
  }
}).listen(process.env.PORT, '127.0.0.1');
