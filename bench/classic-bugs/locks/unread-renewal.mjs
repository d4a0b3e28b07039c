// Nothing reads the result of a renewal.
import { extend, lock } from '../redis.mjs';

export const withLock = lock({ renew: (token) => extend(token).then(() => true) });
