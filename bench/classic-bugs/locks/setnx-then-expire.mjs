// The key gets its expiry in a second request.
import { KEY, LEASE, lock, redis } from '../redis.mjs';

export const withLock = lock({
  acquire: async (token) => (await redis.setnx(KEY, token)) && redis.pexpire(KEY, LEASE),
});
