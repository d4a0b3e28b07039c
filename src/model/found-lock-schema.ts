/** Validates a `FoundLock` when it is read from a history or from `run.json`. */

import { z } from 'zod';
import { TENURES } from './found-lock.ts';

export const foundLockSchema = z.object({
  keys: z.array(z.tuple([z.string(), z.string()])),
  pattern: z.string().optional(),
  acquires: z.array(z.string()),
  tenure: z.enum(TENURES),
  isField: z.literal(true).optional(),
  isQueue: z.literal(true).optional(),
});
