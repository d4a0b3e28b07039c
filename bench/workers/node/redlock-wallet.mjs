/** The wallet under node-redlock's `using`, with the settings and the check of its README. */
import Redlock from 'redlock';
import { clients } from './ioredis-clients.mjs';
import { debit, LEASE, read, serve } from './wallet.mjs';

const redlock = new Redlock(clients, {
  driftFactor: 0.01,
  retryCount: 10,
  retryDelay: 200,
  retryJitter: 200,
  automaticExtensionThreshold: 500,
});

serve((id, cents) =>
  redlock.using([`wallet:${id}`], LEASE, async (signal) => {
    const wallet = await read(id);
    if (signal.aborted) throw signal.error;
    return await debit(id, wallet, cents);
  }),
);
