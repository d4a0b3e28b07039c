// The renewal does not check whose key it prolongs.
import { KEY, LEASE, lock, redis } from '../redis.mjs';

export const withLock = lock({ renew: () => redis.pexpire(KEY, LEASE) });
