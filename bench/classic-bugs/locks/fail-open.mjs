// An error counts as a grant.
import { lock, take } from '../redis.mjs';

export const withLock = lock({ acquire: (token) => take(token).catch(() => true) });
