// A web service that enqueues a job for each order, or with `worker` the process that does them.
// bench/failover-clients publishes the lines of each case.
import Bull from 'bull';
import { Redis } from 'ioredis';
import { report, serve } from './order-service.mjs';
import { work } from './work-address.mjs';

const url = process.env.REDIS_URL;
const name = 'orders';
const [variant, role] = process.argv.slice(2);
const isWorker = role === 'worker';

const connect = () => {
  switch (variant) {
    case 'address-defaults':
      return new Bull(name, url);
    case 'address-settings': {
      const createClient = (type) => {
        const failsCalls = type === 'client' && !isWorker;
        const redis = new Redis(url, {
          enableReadyCheck: false,
          maxRetriesPerRequest: failsCalls ? 0 : null,
          socketTimeout: 8000,
          reconnectOnError: (error) => /READONLY/.test(error) && 2,
        });
        const ping = () => redis.ping().catch(() => {});
        if (type === 'subscriber') setInterval(ping, 3000).unref();
        return redis;
      };
      const queue = new Bull(name, { createClient });
      return queue;
    }
  }
};

const queue = connect().on('error', report);
if (isWorker) queue.process((job) => work(job.data.key));
else serve(() => queue.add({ key: crypto.randomUUID() }));
