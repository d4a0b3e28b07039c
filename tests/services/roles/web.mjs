/** The web process of the bicycle rental (see stores.mjs). It answers `POST /rentals` on PORT. */
import { randomUUID } from 'node:crypto';
import { createServer } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import { connectRedis, FORM, inTransaction } from './stores.mjs';

const LOCK = 'lock:station';
const LEASE = 1_500;
const RELEASE = "return redis.call('GET', KEYS[1]) == ARGV[1] and redis.call('DEL', KEYS[1])";

const redis = connectRedis();

const addRental = async (client) =>
  (await client.query('INSERT INTO rentals DEFAULT VALUES RETURNING id')).rows[0].id;

const rentCarelessly = async () => {
  const token = randomUUID();
  while (!(await redis.set(LOCK, token, 'PX', LEASE, 'NX'))) await sleep(50);
  try {
    const id = await inTransaction(async (client) => {
      const { rows } = await client.query('SELECT bicycles FROM stations WHERE id = 1');
      await client.query('UPDATE stations SET bicycles = $1 WHERE id = 1', [rows[0].bicycles - 1]);
      return addRental(client);
    });
    await redis.lpush('billing', id);
  } finally {
    await redis.eval(RELEASE, 1, LOCK, token);
  }
};

const rentWithJobRow = () =>
  inTransaction(async (client) => {
    await client.query('UPDATE stations SET bicycles = bicycles - 1 WHERE id = 1');
    await client.query('INSERT INTO jobs VALUES ($1)', [await addRental(client)]);
  });

const rent = FORM === 'careless' ? rentCarelessly : rentWithJobRow;

const server = createServer(async (request, response) => {
  if (request.method !== 'POST' || request.url !== '/rentals') return response.writeHead(404).end();
  const status = await rent().then(
    () => 201,
    () => 503,
  );
  response.writeHead(status, { connection: 'close' }).end();
}).listen(Number(process.env.PORT), process.env.HOST ?? '127.0.0.1');

process.on('SIGTERM', () => server.close(() => process.exit()));
