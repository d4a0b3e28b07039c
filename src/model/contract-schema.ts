/** Validates a contract that is read from a file. */

import { z } from 'zod';

export const contractSchema = z.object({
  permits: z.number().int().min(2).optional(),
  readWrite: z.literal(true).optional(),
  reentrant: z.literal(true).optional(),
  leader: z.literal(true).optional(),
  oncePer: z.object({ length: z.number().positive(), words: z.string() }).optional(),
});
