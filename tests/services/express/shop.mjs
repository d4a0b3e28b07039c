// An Express shop that logs with pino. With MISTAKE=1 it does not await the work, and so releases the lock too early.
import { setTimeout as sleep } from 'node:timers/promises';
import express from 'express';
import { Redis } from 'ioredis';
import pino from 'pino';
import { Mutex } from 'redis-semaphore';

const log = pino();
const redis = new Redis(process.env.REDIS_URL).on('error', (error) => log.warn(error.message));

const ship = async (order) => {
  log.info(`BEGIN shipping ${order}`);
  await sleep(300);
  log.info(`END shipping ${order}`);
};

const app = express();
app.post('/orders/:id/ship', async (request, response) => {
  const order = `order:${request.params.id}`;
  const mutex = new Mutex(redis, order, { lockTimeout: 3000, onLockLost: (error) => log.warn(error.message) });
  await mutex.acquire();
  const shipping = ship(order);
  try {
    if (!process.env.MISTAKE) await shipping;
  } finally {
    await mutex.release();
  }
  await shipping;
  response.json({ shipped: order });
});
app.listen(process.env.PORT);
