/**
 * Finds the lock to which a znode belongs. Clients queue for a lock by creating sequential
 * children, whose names end in a number that the server assigns. So `/orders/lock-0000000007` is
 * the entry `lock-0000000007` in the queue of the lock `/orders`.
 */
import type { LockKeys } from '../../links/proxy/lock-keys.ts';
import { type LockPlace, lockPlaceOf } from '../../links/proxy/lock-place.ts';
import { isSequential, pathOfLock } from './queue-order.ts';

/** Undefined if the path belongs to none of the lock's keys. */
export const placeOf = (keys: LockKeys, path: string): LockPlace | undefined =>
  lockPlaceOf(keys, path, isSequential(path), pathOfLock);
