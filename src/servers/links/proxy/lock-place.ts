/**
 * Finds the lock to which a stored key belongs, on servers whose keys are paths (etcd, Consul,
 * ZooKeeper). There, waiters often queue by creating keys below the lock's own:
 * `/orders/lock-0000000007` is the entry `lock-0000000007` in the queue of the lock `/orders`.
 */
import type { ChangeLine } from '../../../model/stored/conversation.ts';
import type { LockKeys } from './lock-keys.ts';

/** The lock's key, the entry below it if any, and whether that entry is a place in a queue. */
export type LockPlace = Pick<ChangeLine, 'key' | 'entry' | 'queued'>;

/**
 * Returns undefined if the path belongs to no key of the lock under test.
 * @param isQueued whether the path's last part looks like a place in a queue
 * @param pathOf turns a lock's key into its path on the server
 */
export const lockPlaceOf = (
  keys: LockKeys,
  path: string,
  isQueued: boolean,
  pathOf = (key: string): string => key,
): LockPlace | undefined => {
  for (const key of keys.exact) {
    if (path === pathOf(key)) return { key };
    if (path.startsWith(`${pathOf(key)}/`)) {
      return { key, entry: path.slice(pathOf(key).length + 1), ...(isQueued && { queued: true }) };
    }
  }
  // No exact key fits, so try the patterns, such as `/orders/*`. The lock of a queue entry is its
  // parent, and any other path would be a lock itself.
  const slash = path.lastIndexOf('/');
  const place = isQueued
    ? ({ key: path.slice(0, slash), entry: path.slice(slash + 1), queued: true } as const)
    : { key: path };
  return keys.has(place.key) ? place : undefined;
};
