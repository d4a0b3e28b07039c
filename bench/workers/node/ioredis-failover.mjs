// A web service that counts orders. bench/failover-clients publishes the lines of each case.
import { Cluster, Redis } from 'ioredis';
import { addressesIn, report, serve } from './order-service.mjs';

const url = process.env.REDIS_URL;
const name = process.env.REDIS_SENTINEL_NAME;
const sentinels = addressesIn(process.env.REDIS_SENTINELS);
const nodes = addressesIn(process.env.REDIS_URLS);

const connect = (variant) => {
  switch (variant) {
    case 'address-defaults':
      return new Redis(url);
    case 'address-settings': {
      const redis = new Redis(url, {
        socketTimeout: 3000,
        maxRetriesPerRequest: 0,
        reconnectOnError: (error) => error.message.includes('READONLY'),
      });
      return redis;
    }
    case 'sentinel-defaults':
      return new Redis({ name, sentinels });
    case 'sentinel-settings': {
      const redis = new Redis({
        name,
        sentinels,
        socketTimeout: 3000,
        maxRetriesPerRequest: 0,
        sentinelCommandTimeout: 1000,
      });
      return redis;
    }
    case 'cluster-defaults':
      return new Cluster(nodes);
    case 'cluster-settings': {
      const redis = new Cluster(nodes, {
        slotsRefreshInterval: 2000,
        retryDelayOnFailover: 0,
        redisOptions: { socketTimeout: 3000 },
      });
      return redis;
    }
  }
};

const redis = connect(process.argv[2]).on('error', report);
serve(() => redis.incr('orders'));
