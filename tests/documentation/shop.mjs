/**
 * A shop, to be tested by the examples of docs/guides/in-a-test-suite.md. Two workers take order-1. Each ships it under a lock whose lease it renews, and
 * does not notice when the lock is lost. So both ship after a failover, unless a shipment is unique.
 */
import { setTimeout as pause } from 'node:timers/promises';
import { Redis } from 'ioredis';

const LEASE = 1_000;
/** A worker that nobody joins packs for so long. */
const LONGEST_WORK = 30_000;
const RENEW = "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('pexpire', KEYS[1], ARGV[2]) end return 0";
/** As a unique column in the shop's database would. */
const isUnique = process.env.UNIQUE_SHIPMENTS === 'yes';

export const startShop = async ({ redis: options }) => {
  const shipments = [];
  const packing = new Set();
  let begin = () => {};
  const begun = new Promise((resolve) => {
    begin = resolve;
  });
  const ship = async (worker) => {
    const redis = new Redis({ ...options, commandTimeout: 500, maxRetriesPerRequest: 0, retryStrategy: () => 50, sentinelRetryStrategy: () => 50 });
    redis.on('error', () => {});
    while ((await redis.set('order-1', worker, 'PX', LEASE, 'NX').catch(() => {})) !== 'OK') await pause(50);
    const renewal = setInterval(() => redis.eval(RENEW, 1, 'order-1', worker, LEASE).catch(() => {}), LEASE / 4);
    packing.add(worker);
    begin();
    for (let packed = 0; packing.size < 2 && packed < LONGEST_WORK; packed += 50) await pause(50);
    if (!isUnique || shipments.length === 0) shipments.push({ order: 'order-1', worker });
    clearInterval(renewal);
    redis.disconnect();
  };
  const workers = Promise.all(['anna', 'bert'].map(ship));
  await begun;
  return {
    /** Waits until nobody works on it any more. */
    async shipments(order) {
      await workers;
      return shipments.filter((shipment) => shipment.order === order);
    },
  };
};
