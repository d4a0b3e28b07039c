// The shop's API. POST /orders stores an order, and enqueues a job for the worker to ship it.
import { createServer } from 'node:http';
import { db, disconnect, redis } from './servers.js';

async function placeOrder() {
  const { rows } = await db.query("INSERT INTO orders (item) VALUES ('tea') RETURNING id");
  await redis.lpush('orders-to-ship', rows[0].id);
  return rows[0];
}

const server = createServer(async (request, response) => {
  if (request.method !== 'POST' || request.url !== '/orders') {
    response.writeHead(404).end();
    return;
  }
  try {
    const order = await placeOrder();
    response.writeHead(201, { 'Content-Type': 'application/json' }).end(JSON.stringify(order));
  } catch (error) {
    console.error(error.message);
    response.writeHead(500).end();
  }
}).listen(process.env.PORT ?? 8080);

// A deploy sends SIGTERM. The requests that have begun are still answered.
process.once('SIGTERM', () => server.close(disconnect));
