// Runs a query twice a second beside a web service, as the loop of a worker does.
import { setTimeout } from 'node:timers/promises';
import { report } from './order-service.mjs';

export const keepPolling = async (poll) => {
  for (;;) {
    await poll().catch(report);
    await setTimeout(500);
  }
};
