// A project that has pasted our lines for Bull, for the checks on a healthy server.
import Bull from 'bull';
// biome-ignore lint/correctness/noUnusedImports: the pasted lines use it
import { Redis } from 'ioredis';
import { serveOperations } from './healthy-service.mjs';
import { report } from './order-service.mjs';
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
      // paste
      return queue;
    }
  }
};

const orders = connect().on('error', report);
if (isWorker) orders.process((job) => work(job.data.key));
else serveOperations({ orders: () => orders.add({ key: crypto.randomUUID() }) });
