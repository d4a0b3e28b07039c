/** What a lock promises, as scenarios and histories state it. */

import { z } from 'zod';
import { positiveMillis, type Stored } from './stored.ts';

/** Without any field the lock is a mutex. */
export interface Contract extends Stored<typeof contractSchema> {}
export const contractSchema = z.object({
  /** A semaphore: this many holders may be inside at once. At least 2. */
  permits: z.number().int().min(2).optional(),
  /**
   * A read-write lock: shared holds may overlap each other, and an exclusive hold may overlap none.
   */
  readWrite: z.literal(true).optional(),
  /** A holder may take the lock again, and keeps it until its outer release. */
  reentrant: z.literal(true).optional(),
  /**
   * An election: the lock's entry stays while its holder changes, and a leader may leave without
   * releasing it.
   */
  leader: z.literal(true).optional(),
  /** The work is done once in each period. Holds of different periods may overlap. */
  oncePer: z.object({ length: positiveMillis, words: z.string() }).optional(),
});
