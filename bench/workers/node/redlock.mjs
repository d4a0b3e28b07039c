/**
 * redlock 5 or its fork, whichever is installed. `using` selects the form that renews, and signals
 * a loss.
 */
import { createRequire } from 'node:module';
import { clients } from './ioredis-clients.mjs';
import { KEY, LEASE, serve, VARIANTS, work } from './protocol.mjs';

const { dependencies } = createRequire(import.meta.url)('./package.json');
const Redlock = dependencies.redlock
  ? (await import('redlock')).default
  : (await import('@sesamecare-oss/redlock')).Redlock;
const redlock = new Redlock(clients).on('error', () => {}); // every refusal is also an event

await serve(async () => {
  if (VARIANTS.includes('using')) return redlock.using([KEY], LEASE, work);
  const lock = await redlock.acquire([KEY], LEASE);
  await work();
  await lock.release();
});
