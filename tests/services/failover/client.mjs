// The Redis client of the programs in this folder. It follows every kind of failover on every
// topology, unless the variable CLIENT names one of the mistakes below.
import { Cluster, Redis } from 'ioredis';

const { CLIENT, REDIS_URL, REDIS_URLS, REDIS_SENTINELS, REDIS_SENTINEL_NAME } = process.env;

const CORRECT = {
  socketTimeout: 3_000,
  reconnectOnError: ({ message }) => message.includes('READONLY'),
};
const OPTIONS = {
  defaults: {},
  'gives-up': { ...CORRECT, retryStrategy: () => null },
  // The others send a command again after a timeout, so an order may be counted twice.
  'sends-once': { ...CORRECT, maxRetriesPerRequest: 0 },
  // No mistake: it only waits for long before it connects again.
  slow: { ...CORRECT, retryStrategy: () => 70_000 },
};

const addressesIn = (list) =>
  list.split(',').map((address) => {
    const [host, port] = address.replace('redis://', '').split(':');
    return { host, port: Number(port) };
  });

const open = (options) => {
  if (REDIS_SENTINELS) {
    const sentinels = addressesIn(REDIS_SENTINELS);
    const name = REDIS_SENTINEL_NAME;
    return new Redis({ ...options, name, sentinels, sentinelCommandTimeout: 1_000 });
  }
  const nodes = addressesIn(REDIS_URLS);
  return nodes.length > 1
    ? new Cluster(nodes, { redisOptions: options, slotsRefreshInterval: 2_000 })
    : new Redis(REDIS_URL, options);
};

export const report = (error) => console.error(error.message);

export const connect = (client = CLIENT) => open(OPTIONS[client] ?? CORRECT).on('error', report);
