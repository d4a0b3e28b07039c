import express from 'express';
import { Redis } from 'ioredis';
import Redlock from 'redlock';

const { REDIS_URL, PAYMENTS_URL, PORT, MISTAKE } = process.env;
const redlock = new Redlock([new Redis(REDIS_URL).on('error', console.error)]);

const charge = (account, signal) =>
  fetch(`${PAYMENTS_URL}/charges`, {
    method: 'POST',
    body: JSON.stringify({ account }),
    headers: { 'content-type': 'application/json' },
    signal,
  });

express()
  .post('/accounts/:account/invoices', async ({ params: { account } }, response) => {
    await redlock.using([`lock:${account}`], 5_000, (signal) => {
      const charged = charge(account, signal);
      return MISTAKE ? void charged.catch(console.error) : charged;
    });
    response.end();
  })
  .listen(Number(PORT), '127.0.0.1');
