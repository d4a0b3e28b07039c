// Bug: its handler of SIGTERM releases the lock, and the work goes on.
import { giveBack, graceful, lock, take } from '../redis.mjs';

let lastToken;
const acquire = (token) => {
  lastToken = token;
  return take(token);
};
process.on('SIGTERM', () => giveBack(lastToken));

export const withLock = graceful(lock({ acquire }));
