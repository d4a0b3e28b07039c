/** Tells the tap of a run which keys belong to the lock. */

import type { CustomLock } from '../../model/custom-lock.ts';
import { exactKeysOf } from '../../model/found-lock.ts';
import { patternOf } from '../../model/job-lock.ts';
import { can } from '../../model/topology.ts';
import type { LockKeySpec } from '../../servers/links/tap/lock-keys.ts';

/** `keys`: those of a lock that takes orders. `name`: its LOCK_KEY. */
export const tappedKeysOf = (
  customLock: CustomLock | undefined,
  keys: readonly string[],
  name: string,
): LockKeySpec => {
  const { foundLock, jobLock, service, contract, otherKeys = [] } = customLock?.traits ?? {};
  // The runs of older versions have no `foundLock`.
  const { pattern = jobLock ? patternOf(jobLock) : undefined, acquires } =
    foundLock ?? service?.locks ?? {};
  // The busiest key is known to be a lock before its first acquire.
  const patterns =
    pattern === undefined
      ? []
      : [pattern, ...(service?.busiestKey === undefined ? [] : [service.busiestKey])];
  // A key may have the number or the time of its period.
  const ofPeriods = contract?.oncePer
    ? keys.filter((key) => /\d/.test(key)).map((key) => key.replaceAll(/\d+/g, '*'))
    : [];
  return {
    exact: [...keys, ...otherKeys, ...(foundLock ? exactKeysOf(foundLock) : [])],
    name,
    hidesValues: foundLock?.isField,
    patterns: [...patterns, ...ofPeriods],
    acquires: customLock && can(customLock.on, 'redis') ? acquires : undefined,
  };
};

/** A test of the data knows no lock. It records the names of keys, and no values. */
export const EVERY_REQUEST: LockKeySpec = {
  exact: [],
  patterns: ['*'],
  isPreflight: true,
  recordsAll: true,
};
