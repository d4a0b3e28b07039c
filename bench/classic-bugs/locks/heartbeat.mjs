// Correct: it renews its lease, and stops its work at a refusal.
import { extend, lock } from '../redis.mjs';

export default lock({ renew: extend });
