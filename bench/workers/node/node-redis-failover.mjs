// A web service that counts orders. bench/failover-clients publishes the lines of each case.
import { createClient, createCluster, createSentinel } from 'redis';
import { addressesIn, report, serve } from './order-service.mjs';

const url = process.env.REDIS_URL;
const name = process.env.REDIS_SENTINEL_NAME;
const sentinels = addressesIn(process.env.REDIS_SENTINELS);
const rootNodes = process.env.REDIS_URLS?.split(',').map((node) => ({ url: node }));

// Each write restarts `socketTimeout`, so that option alone helps only a nearly idle connection.
const create = (variant) => {
  switch (variant) {
    case 'address-defaults':
      return createClient({ url });
    case 'address-settings': {
      const redis = createClient({
        url,
        pingInterval: 2000,
        socket: { socketTimeout: 5000, reconnectStrategy: 500 },
      });
      const reconnect = async () => {
        if (!redis.isReady) return;
        await redis.disconnect().catch(console.error);
        await redis.connect().catch(console.error);
      };
      const probe = async () => {
        const timer = setTimeout(reconnect, 3000);
        const key = 'myapp:failover-probe:unused';
        const reply = await redis.del(key).catch(String);
        clearTimeout(timer);
        if (/READONLY/.test(reply)) reconnect();
      };
      setInterval(probe, 3000).unref();
      return redis;
    }
    case 'sentinel-defaults':
      return createSentinel({ name, sentinelRootNodes: sentinels });
    case 'sentinel-settings': {
      const redis = createSentinel({
        name,
        sentinelRootNodes: sentinels,
        scanInterval: 3000,
        sentinelClientOptions: {
          pingInterval: 1000,
          socket: { socketTimeout: 2000 },
        },
      });
      return redis;
    }
    case 'cluster-defaults':
      return createCluster({ rootNodes });
    case 'cluster-settings': {
      const redis = createCluster({
        rootNodes,
        topologyRefreshOnReconnectionAttemptStrategy: 1000,
        defaults: {
          pingInterval: 1000,
          commandOptions: { timeout: 3000, rejectInFlight: true },
          socket: { socketTimeout: 3000, reconnectStrategy: 500 },
        },
      });
      const probe = ({ client }) =>
        client?.ping().catch(({ message }) => {
          if (!/timed out/.test(message) || !client.isReady) return;
          client.destroy();
          client.connect().catch(console.error);
        });
      setInterval(() => redis.masters.forEach(probe), 1000);
      return redis;
    }
  }
};

const redis = create(process.argv[2]).on('error', report);
await redis.connect();
serve(() => redis.incr('orders'));
