/** What follows from the lock that the test has detected in an application. */

import type { FoundLock } from './stored/found-lock.ts';

/** The keys on the servers that are known by name. */
export const exactKeysOf = ({ keys, pattern }: FoundLock): string[] => [
  ...new Set([
    ...keys.map(([, server]) => server),
    ...(pattern === undefined || pattern.includes('*') ? [] : [pattern]),
  ]),
];

/**
 * Whether each piece of work has the phases acquire, hold and release, so that a fault can be aimed
 * at one of them.
 */
export const hasPhases = (lock: FoundLock | undefined): boolean =>
  lock?.tenure === 'work' && !lock.isQueue;
