// Correct: at SIGTERM it finishes its work under the lock, and exits.
import { extend, graceful, lock } from '../redis.mjs';

export const withLock = graceful(lock({ renew: extend }));
