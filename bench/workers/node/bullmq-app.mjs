// A BullMQ worker that closes at SIGTERM.
import bullmq from 'bullmq';
import { supply, work } from './work-address.mjs';

const server = new URL(process.env.REDIS_URL);
const connection = { host: server.hostname, port: Number(server.port) };
const options = { connection, concurrency: 2, lockDuration: 4_000, stalledInterval: 2_000 };
const worker = new bullmq.Worker('exports', ({ data }) => work(data.key), options).on(
  'error',
  console.error,
);
const queue = new bullmq.Queue('exports', { connection }).on('error', console.error);
supply((data) => queue.add('export', data));
process.on('SIGTERM', async () => {
  await worker.close();
  process.exit();
});
