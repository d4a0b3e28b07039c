// A BullMQ worker that follows Sentinel.
import bullmq from 'bullmq';
import { supply, work } from './work-address.mjs';

const connection = {
  name: process.env.REDIS_SENTINEL_NAME,
  sentinels: process.env.REDIS_SENTINELS.split(',').map((address) => {
    const [host, port] = address.split(':');
    return { host, port: Number(port) };
  }),
};
const log = (error) => console.error(error.message);
new bullmq.Worker('exports', ({ data }) => work(data.key), { connection }).on('error', log);
const queue = new bullmq.Queue('exports', { connection }).on('error', log);
supply((data) => queue.add('export', data));
