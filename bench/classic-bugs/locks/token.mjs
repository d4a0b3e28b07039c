// Correct: SET NX PX with a token, and a compare-and-delete.
import { lock } from '../redis.mjs';

export const withLock = lock();
