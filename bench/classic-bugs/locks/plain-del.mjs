// The release does not check whose key it deletes.
import { KEY, lock, redis } from '../redis.mjs';

export const withLock = lock({ release: () => redis.del(KEY) });
