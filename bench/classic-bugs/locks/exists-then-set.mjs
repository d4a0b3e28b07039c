// The acquire checks and writes in two requests.
import { KEY, LEASE, lock, redis } from '../redis.mjs';

export const withLock = lock({
  acquire: async (token) => !(await redis.exists(KEY)) && redis.set(KEY, token, 'PX', LEASE),
});
