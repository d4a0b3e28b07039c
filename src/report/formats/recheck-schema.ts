/** The part of the JSON report that is about `--recheck`. */

import { z } from 'zod';
import { DATA_FAULT_NAMES } from '../../model/data.ts';
import { FINDING_LEVELS } from '../../model/occurrence.ts';
import { recordingSchema } from './recording-schema.ts';

const earlierOccurrences = z
  .array(
    z.object({
      id: z.string(),
      alias: z.exactOptional(z.string()),
      level: z.enum(FINDING_LEVELS),
      pair: z.string(),
      fault: z.exactOptional(z.enum(DATA_FAULT_NAMES)),
      columns: z.array(z.string()).readonly(),
    }),
  )
  .readonly();

export const recheckSchema = recordingSchema
  .pick({ working: true, hosts: true })
  .extend({
    id: z.string().describe('the finding that is checked'),
    occurrences: earlierOccurrences.describe('where it has shown'),
    changed: z.exactOptional(
      z
        .record(z.string(), z.array(z.string()).readonly())
        .describe('for each pair, what its requests change one after the other'),
    ),
    changedTwice: z.exactOptional(
      z
        .record(z.string(), z.array(z.string()).readonly())
        .describe('for each request with itself, what the second of two requests changes again'),
    ),
    others: earlierOccurrences.describe('the other findings of those pairs'),
  })
  .describe('with `--recheck`: what the earlier test has found');
