// Takes and releases a Redlock. Change the calls and their options to those of your own code.
import Redlock from 'redlock';
import { clients } from './ioredis-clients.mjs';
import { KEY, LEASE, serve, work } from './protocol.mjs';

const redlock = new Redlock(clients).on('clientError', ({ message }) => console.error(message));

// With node-redis 4, each refusal also rejects a promise that nobody awaits.
process.on('unhandledRejection', console.error);

await serve(async () => {
  const lock = await redlock.lock(KEY, LEASE);
  await work();
  await lock.unlock();
});
