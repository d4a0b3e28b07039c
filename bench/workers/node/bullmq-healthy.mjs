// A project that has pasted our lines for BullMQ, for the checks on a healthy server.
import { Queue, Worker } from 'bullmq';
import { Cluster, Redis } from 'ioredis';
import { serveOperations } from './healthy-service.mjs';
import { addressesIn, report } from './order-service.mjs';
import { work } from './work-address.mjs';

const url = process.env.REDIS_URL;
const name = process.env.REDIS_SENTINEL_NAME;
const sentinels = addressesIn(process.env.REDIS_SENTINELS);
const nodes = addressesIn(process.env.REDIS_URLS);
const [variant, role] = process.argv.slice(2);

const connect = () => {
  switch (variant) {
    case 'address-defaults':
      return new Redis(url, { maxRetriesPerRequest: null });
    case 'address-settings': {
      // paste
      return newConnection({ isWorker: role === 'worker' });
    }
    case 'sentinel-defaults':
      return new Redis({ name, sentinels, maxRetriesPerRequest: null });
    case 'sentinel-settings': {
      // paste
      return newConnection({ isWorker: role === 'worker' });
    }
    case 'cluster-defaults':
      return new Cluster(nodes, { redisOptions: { maxRetriesPerRequest: null } });
    case 'cluster-settings': {
      // paste
      return newConnection({ isWorker: role === 'worker' });
    }
  }
};

const connection = connect().on('error', report);
if (role === 'worker') {
  new Worker('{orders}', (job) => work(job.data.key), { connection }).on('error', report);
} else {
  const queue = new Queue('{orders}', { connection }).on('error', report);
  serveOperations({ orders: () => queue.add('ship', { key: crypto.randomUUID() }) });
}
