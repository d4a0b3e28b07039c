/** The wallet under redis-semaphore's `Mutex`, as in its README's example for a lost lock. */
import { Mutex } from 'redis-semaphore';
import { clients } from './ioredis-clients.mjs';
import { debit, LEASE, read, serve } from './wallet.mjs';

serve(async (id, cents) => {
  const options = { lockTimeout: LEASE, onLockLost: console.error };
  const mutex = new Mutex(clients[0], `wallet:${id}`, options);
  await mutex.acquire();
  try {
    const wallet = await read(id);
    return mutex.isAcquired ? await debit(id, wallet, cents) : 409;
  } finally {
    await mutex.release();
  }
});
