// Takes redis-semaphore's Mutex on one Redis, and its RedlockMutex on several. Both renew the lock.
// Change the calls and their options to those of your own code.
import { Mutex, RedlockMutex } from 'redis-semaphore';
import { clients } from './ioredis-clients.mjs';
import { KEY, LEASE, serve, work } from './protocol.mjs';

await serve(async () => {
  const loss = new AbortController();
  const options = { lockTimeout: LEASE, onLockLost: () => loss.abort() };
  const mutex =
    clients.length > 1
      ? new RedlockMutex(clients, KEY, options)
      : new Mutex(clients[0], KEY, options);
  await mutex.acquire();
  await work(loss.signal);
  await mutex.release();
});
