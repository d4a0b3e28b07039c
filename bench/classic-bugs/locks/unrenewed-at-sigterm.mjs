// Bug: SIGTERM ends its renewals, and the work goes on.
import { extend, graceful, isStopping, lock } from '../redis.mjs';

export const withLock = graceful(lock({ renew: async (token) => isStopping || extend(token) }));
