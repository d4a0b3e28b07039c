/** Finds the lock to which a znode belongs. */
import type { LockKeys } from '../../links/tap/lock-keys.ts';
import { type LockPlace, lockPlaceOf } from '../../links/tap/lock-place.ts';
import { isSequential, pathOfLock } from './queue-order.ts';

export const placeOf = (keys: LockKeys, path: string): LockPlace | undefined =>
  lockPlaceOf(keys, path, isSequential(path), pathOfLock);
