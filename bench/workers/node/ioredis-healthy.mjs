// A project that has pasted our lines for ioredis, for the checks on a healthy server.
import { Cluster, Redis } from 'ioredis';
import { serveOperations } from './healthy-service.mjs';
import { addressesIn, report } from './order-service.mjs';

const url = process.env.REDIS_URL;
const name = process.env.REDIS_SENTINEL_NAME;
const sentinels = addressesIn(process.env.REDIS_SENTINELS);
const nodes = addressesIn(process.env.REDIS_URLS);

const connect = (variant) => {
  switch (variant) {
    case 'address-defaults':
      return new Redis(url);
    case 'address-settings': {
      // paste
      return redis;
    }
    case 'sentinel-defaults':
      return new Redis({ name, sentinels });
    case 'sentinel-settings': {
      // paste
      return redis;
    }
    case 'cluster-defaults':
      return new Cluster(nodes);
    case 'cluster-settings': {
      // paste
      return redis;
    }
  }
};

const client = connect(process.argv[2]).on('error', report);
const another = () => client.duplicate().on('error', report);
serveOperations({
  orders: () => client.incr('orders'),
  async listen() {
    const subscriber = another();
    await subscriber.subscribe('events');
    await new Promise((resolve) => subscriber.once('message', resolve));
  },
  block: () => another().blpop('inbox', 0),
});
