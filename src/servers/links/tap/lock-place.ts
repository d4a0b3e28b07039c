/**
 * Finds the lock to which a key belongs, on servers whose keys are paths and whose queues are the
 * keys below a lock's own.
 */
import type { ChangeLine } from '../../../model/conversation.ts';
import type { LockKeys } from './lock-keys.ts';

export type LockPlace = Pick<ChangeLine, 'key' | 'entry' | 'queued'>;

/**
 * `isQueued`: its name has the form of a place in a queue. `pathOf` gives the path of a lock's key.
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
  const slash = path.lastIndexOf('/');
  const place = isQueued
    ? ({ key: path.slice(0, slash), entry: path.slice(slash + 1), queued: true } as const)
    : { key: path };
  return keys.has(place.key) ? place : undefined;
};
