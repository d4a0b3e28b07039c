/**
 * Finds the reads with which a call may fetch its fencing token. Many clients do not return one
 * with the lock, so the application asks the lock's server afterwards. The proxy records no values,
 * and cannot know which read that is.
 */

import { lastingWrites, touches } from '../../../../history/call-effects.ts';
import { useOf } from '../../../../history/call-queries.ts';
import { isUnderLock, type LockUse, locksIn } from '../../../../history/lock-uses.ts';
import { type Exchange, serverOf } from '../../../../history/traffic.ts';

const readsAfter = (lock: LockUse, queries: readonly Exchange[]): Exchange[] => {
  const isAtLock = (query: Exchange): boolean => serverOf(query) === serverOf(lock.acquire);
  const underLock = queries.filter((query) => isUnderLock(query, lock));
  const writes = lastingWrites(queries).filter((write) => underLock.includes(write));
  const writeElsewhere = writes.find((write) => !isAtLock(write));
  const firstWrite = writeElsewhere ?? writes[0];
  // If the lock's server has the data too, a key that the call goes on to write is no token.
  const readsData = (read: Exchange): boolean =>
    !writeElsewhere && writes.some((write) => touches(write, read.keys?.[0]));
  return underLock
    .filter((query) => useOf(query) === 'read' && !query.listens && isAtLock(query))
    .filter((read) => read.line < (firstWrite?.line ?? 0) && !readsData(read));
};

/** An advisory lock of SQL, which has no key, has no token either. */
export const tokenReadsIn = (queries: readonly Exchange[]): Exchange[] =>
  locksIn(queries).flatMap((lock) => (lock.key === undefined ? [] : readsAfter(lock, queries)));
