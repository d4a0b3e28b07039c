// The release checks and deletes in two requests.
import { KEY, lock, redis } from '../redis.mjs';

export const withLock = lock({
  release: async (token) => (await redis.get(KEY)) === token && redis.del(KEY),
});
