/**
 * redis-semaphore's Mutex. It passes on every call of `onLockLost`, also outside a hold: the
 * default handler would throw there.
 */
import { Mutex } from 'redis-semaphore';
import { clients } from './ioredis-clients.mjs';
import { KEY, LEASE, serve, work } from './protocol.mjs';

await serve(async () => {
  const mutex = new Mutex(clients[0], KEY, {
    lockTimeout: LEASE,
    onLockLost: () => console.log(`lost ${KEY}`),
  });
  await mutex.acquire();
  await work();
  await mutex.release();
});
