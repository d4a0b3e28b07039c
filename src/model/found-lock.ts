/**
 * The lock that a preflight has found behind the holds of an application. The tap watches it, and
 * the judge ties each hold to its key.
 */

/**
 * How long a copy keeps a grant when nothing disturbs it.
 * - `work`: it releases the lock after each hold.
 * - `period`: each hold has its own grant, which outlasts it, as with `lockAtLeastFor` or a record
 *   of finished work.
 * - `term`: one grant covers many holds, as with a leader.
 */
export const TENURES = ['work', 'period', 'term'] as const;
export type Tenure = (typeof TENURES)[number];

export interface FoundLock {
  /** For each key of the work that recurs: the key of its lock on the servers. */
  readonly keys: readonly (readonly [work: string, server: string])[];
  /**
   * The server's keys for all other work, such as `order:*`. Without a `*`, one lock guards all
   * work.
   */
  readonly pattern?: string;
  /** The shapes of the requests that were seen to take it. */
  readonly acquires: readonly string[];
  readonly tenure: Tenure;
  /** A queue hands out its keys, so a copy asks for no key in particular. */
  readonly isQueue?: true;
  /**
   * It is one field of a hash, whose other fields may be the user's data. They are not judged, and
   * no value is recorded.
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
 * Its copies ask for the lock, hold it and release it for each piece of work, as a small program
 * does.
 */
export const hasPhases = (lock: FoundLock | undefined): boolean =>
  lock?.tenure === 'work' && !lock.isQueue;
