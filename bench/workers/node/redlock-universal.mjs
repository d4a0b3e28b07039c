/** redlock-universal's Redlock. `using` selects the form that renews, and signals a loss. */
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
