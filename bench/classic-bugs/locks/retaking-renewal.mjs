// A renewal takes a lost lock again, and the work goes on.
import { extend, lock, take } from '../redis.mjs';

export const withLock = lock({ renew: async (token) => (await extend(token)) || take(token) });
