// Takes and releases a Redlock. Change the calls and their options to those of your own code.
// With the argument `using`, it renews the lock, and stops the work when the signal aborts.
import { createRedlock, IoredisAdapter } from 'redlock-universal';
import { clients } from './ioredis-clients.mjs';
import { KEY, LEASE, serve, VARIANTS, work } from './protocol.mjs';

const adapters = clients.map((client) => new IoredisAdapter(client));

await serve(async () => {
  const lock = createRedlock({ adapters, key: KEY, ttl: LEASE });
  if (VARIANTS.includes('using')) return lock.using(work);
  const handle = await lock.acquire();
  await work();
  await lock.release(handle);
});
