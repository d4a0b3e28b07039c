/**
 * A found lock as histories and `run.json` store it. It stands apart so that the package's
 * declarations do not import zod.
 */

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
