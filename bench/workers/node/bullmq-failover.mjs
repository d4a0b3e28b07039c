// A web service that enqueues a job for each order, or with `worker` the process that does them.
// bench/failover-clients publishes the lines of each case.
import { Queue, Worker } from 'bullmq';
import { Cluster, Redis } from 'ioredis';
import { addressesIn, report, serve } from './order-service.mjs';
import { work } from './work-address.mjs';

const url = process.env.REDIS_URL;
const name = process.env.REDIS_SENTINEL_NAME;
const sentinels = addressesIn(process.env.REDIS_SENTINELS);
const nodes = addressesIn(process.env.REDIS_URLS);

// A worker refuses a connection without `maxRetriesPerRequest: null`.
const connect = (variant) => {
  switch (variant) {
    case 'address-defaults':
      return new Redis(url, { maxRetriesPerRequest: null });
    case 'address-settings': {
      const newConnection = ({ isWorker }) =>
        new Redis(url, {
          maxRetriesPerRequest: isWorker ? null : 0,
          socketTimeout: 12_000,
          reconnectOnError: (error) => /READONLY/.test(error) && 2,
        });
      return newConnection({ isWorker: role === 'worker' });
    }
    case 'sentinel-defaults':
      return new Redis({ name, sentinels, maxRetriesPerRequest: null });
    case 'sentinel-settings': {
      const newConnection = ({ isWorker }) =>
        new Redis({
          name,
          sentinels,
          maxRetriesPerRequest: isWorker ? null : 0,
          socketTimeout: 12_000,
          sentinelCommandTimeout: 1000,
        });
      return newConnection({ isWorker: role === 'worker' });
    }
    case 'cluster-defaults':
      return new Cluster(nodes, { redisOptions: { maxRetriesPerRequest: null } });
    case 'cluster-settings': {
      const newConnection = ({ isWorker }) =>
        new Cluster(nodes, {
          slotsRefreshInterval: 2000,
          retryDelayOnFailover: isWorker ? 100 : 0,
          redisOptions: {
            maxRetriesPerRequest: null,
            socketTimeout: 12_000,
          },
        });
      return newConnection({ isWorker: role === 'worker' });
    }
  }
};

const [variant, role] = process.argv.slice(2);
const connection = connect(variant).on('error', report);
if (role === 'worker') {
  new Worker('{orders}', (job) => work(job.data.key), { connection }).on('error', report);
} else {
  const queue = new Queue('{orders}', { connection }).on('error', report);
  serve(() => queue.add('ship', { key: crypto.randomUUID() }));
}
