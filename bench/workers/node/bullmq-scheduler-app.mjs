// A BullMQ worker with a job scheduler, whose job is due every five seconds.
import bullmq from 'bullmq';
import { work } from './work-address.mjs';

const server = new URL(process.env.REDIS_URL);
const connection = { host: server.hostname, port: Number(server.port) };
const options = { connection, concurrency: 2, lockDuration: 4_000, stalledInterval: 2_000 };
const worker = new bullmq.Worker('digests', () => work('digest'), options);
worker.on('error', console.error);
const queue = new bullmq.Queue('digests', { connection }).on('error', console.error);
await queue.upsertJobScheduler('digest', { every: 5_000 });
process.on('SIGTERM', async () => {
  await worker.close();
  process.exit();
});
