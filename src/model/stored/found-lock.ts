/**
 * Describes the lock that the test has detected in an application. The preflight finds the lock by
 * comparing the service's queries with its holds. For example, the work `42` may always be preceded
 * by `SET order:42 … NX`. Later runs record the changes of those keys, and the judge connects each
 * hold with its key.
 */

import { z } from 'zod';
import { flag, type Stored, texts } from './stored.ts';

/**
 * How long an instance keeps the lock when nothing disturbs it.
 * - `work`: it releases the lock after each hold.
 * - `period`: it takes the lock for each hold, and leaves it taken afterwards, as with ShedLock's
 *   `lockAtLeastFor` or a record of finished work.
 * - `term`: it takes the lock once for many holds, as a leader does.
 */
export const TENURES = ['work', 'period', 'term'] as const;
export type Tenure = (typeof TENURES)[number];

export interface FoundLock extends Stored<typeof foundLockSchema> {}
export const foundLockSchema = z.object({
  /**
   * Pairs the name of each piece of work that recurs, such as `report`, with its lock's key on the
   * servers, such as `lock:report`.
   */
  keys: z.array(z.tuple([z.string(), z.string()])),
  /**
   * The server's keys for all other work, such as `order:*`. Without a `*`, one lock guards all
   * work.
   */
  pattern: z.string().exactOptional(),
  /** The shapes of the queries that were seen to take the lock. */
  acquires: texts,
  tenure: z.enum(TENURES),
  /**
   * The lock is one field of a hash. The other fields may be the user's data, so they are not
   * judged, and no value is recorded.
   */
  isField: flag,
  /** A queue hands out the keys, so an instance asks for no key in particular. */
  isQueue: flag,
});
