import { Queue, Worker } from 'bullmq';
import { Redis } from 'ioredis';

const { REDIS_URL, WORK_URL, MISTAKE } = process.env;
const connection = new Redis(REDIS_URL, { maxRetriesPerRequest: null });

const invoices = new Queue('invoices', { connection }).on('error', console.error);
setInterval(
  () => invoices.add('send', { invoice: crypto.randomUUID() }).catch(console.error),
  1_000,
);

const options = {
  connection,
  lockDuration: 5_000,
  stalledInterval: 2_000,
  ...(MISTAKE && { lockRenewTime: 30_000 }),
};
new Worker(
  'invoices',
  async (job) => void (await fetch(`${WORK_URL}/${job.data.invoice}`)),
  options,
).on('error', console.error);
