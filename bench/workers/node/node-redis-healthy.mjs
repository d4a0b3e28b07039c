// A project that has pasted our lines for node-redis, for the checks on a healthy server.
import { createClient, createCluster, createSentinel } from 'redis';
import { serveOperations } from './healthy-service.mjs';
import { addressesIn, report } from './order-service.mjs';

const url = process.env.REDIS_URL;
const name = process.env.REDIS_SENTINEL_NAME;
const sentinels = addressesIn(process.env.REDIS_SENTINELS);
const rootNodes = process.env.REDIS_URLS?.split(',').map((node) => ({ url: node }));

const create = (variant) => {
  switch (variant) {
    case 'address-defaults':
      return createClient({ url });
    case 'address-settings': {
      // paste
      return redis;
    }
    case 'sentinel-defaults':
      return createSentinel({ name, sentinelRootNodes: sentinels });
    case 'sentinel-settings': {
      // paste
      return redis;
    }
    case 'cluster-defaults':
      return createCluster({ rootNodes });
    case 'cluster-settings': {
      // paste
      return redis;
    }
  }
};

const variant = process.argv[2];
const connected = async (client) => {
  await client.on('error', report).connect();
  return client;
};
const client = await connected(create(variant));
// On Sentinel and on Cluster, the client opens further connections by itself.
const another = () => (variant.startsWith('address') ? connected(client.duplicate()) : client);
serveOperations({
  orders: () => client.incr('orders'),
  async listen() {
    const subscriber = await another();
    await new Promise((resolve, reject) => subscriber.subscribe('events', resolve).catch(reject));
  },
  block: async () => (await another()).blPop('inbox', 0),
});
