// Bug: if the work throws, the heartbeat keeps the lock for ever.
import { extend, lock } from '../redis.mjs';

const withHeartbeat = lock({ renew: extend });
const forEver = new Promise(() => {});

export const withLock = (work) =>
  new Promise((resolve, reject) => {
    const skipCleanUp = (lost) => (error) => {
      reject(error);
      return lost.aborted || forEver;
    };
    withHeartbeat((lost) => work(lost).catch(skipCleanUp(lost))).then(resolve, reject);
  });
