// Correct: it renews its lease, and stops its work at a refusal.
import { extend, lock } from '../redis.mjs';

export const withLock = lock({ renew: extend });
