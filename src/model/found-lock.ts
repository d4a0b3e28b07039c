/**
 * Describes the lock that the test has detected in an application. The preflight finds the lock by
 * comparing the service's queries with its holds. For example, the work `42` may always be preceded
 * by `SET order:42 … NX`. Later runs record the changes of those keys, and the judge connects each
 * hold with its key.
 */

/**
 * How long an instance keeps the lock when nothing disturbs it.
 * - `work`: it releases the lock after each hold.
 * - `period`: it takes the lock for each hold, and leaves it taken afterwards, as with ShedLock's
 *   `lockAtLeastFor` or a record of finished work.
 * - `term`: it takes the lock once for many holds, as a leader does.
 */
export const TENURES = ['work', 'period', 'term'] as const;
export type Tenure = (typeof TENURES)[number];

export interface FoundLock {
  /**
   * Pairs the name of each piece of work that recurs, such as `report`, with its lock's key on the
   * servers, such as `lock:report`.
   */
  readonly keys: readonly (readonly [work: string, server: string])[];
  /**
   * The server's keys for all other work, such as `order:*`. Without a `*`, one lock guards all
   * work.
   */
  readonly pattern?: string;
  /** The shapes of the queries that were seen to take the lock. */
  readonly acquires: readonly string[];
  readonly tenure: Tenure;
  /** A queue hands out the keys, so an instance asks for no key in particular. */
  readonly isQueue?: true;
  /**
   * The lock is one field of a hash. The other fields may be the user's data, so they are not
   * judged, and no value is recorded.
   */
  readonly isField?: true;
}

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
