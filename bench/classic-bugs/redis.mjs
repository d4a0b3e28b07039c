// The parts of a correct lock on Redis. Each bug replaces one of them.
import { randomUUID } from 'node:crypto';
import { Redis } from 'ioredis';

export const redis = new Redis(process.env.REDIS_URL).on('error', () => {});
export const KEY = 'lock:invoices';
export const LEASE = 2_000;

const asOwner = (call) =>
  `return redis.call('GET', KEYS[1]) == ARGV[1] and redis.call(${call}) or 0`;
export const take = (token) => redis.set(KEY, token, 'PX', LEASE, 'NX');
export const extend = (token) =>
  redis.eval(asOwner("'PEXPIRE', KEYS[1], ARGV[2]"), 1, KEY, token, LEASE);
export const giveBack = (token) => redis.eval(asOwner("'DEL', KEYS[1]"), 1, KEY, token);

/** A refused renewal aborts the work. A renewal that fails is tried again. */
export const lock =
  ({ acquire = take, release = giveBack, renew } = {}) =>
  async (work) => {
    const token = randomUUID();
    const lost = new AbortController();
    if (!(await acquire(token))) return false;
    const beat = async () => (await renew(token).catch(() => true)) || lost.abort();
    const heartbeat = renew && setInterval(beat, LEASE / 3);
    try {
      await work(lost.signal);
    } finally {
      clearInterval(heartbeat);
      await release(token);
    }
  };

export let isStopping = false;

/** At SIGTERM it takes no new work, and exits after the present one. */
export const graceful = (withLock) => {
  let present;
  process.on('SIGTERM', () => {
    isStopping = true;
    Promise.allSettled([present]).then(() => process.exit());
  });
  return async (work) => {
    if (isStopping) return false;
    present = withLock(work);
    return present;
  };
};
