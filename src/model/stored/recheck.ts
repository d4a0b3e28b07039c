/** What `--recheck` knows of the earlier test. */

import { z } from 'zod';
import { DATA_FAULT_NAMES } from '../data.ts';
import { FINDING_LEVELS } from '../occurrence.ts';
import { recordingFacts } from './recording.ts';
import type { Stored } from './stored.ts';

export interface EarlierOccurrence extends Stored<typeof earlierOccurrence> {}
const earlierOccurrence = z.object({
  id: z.string(),
  alias: z.exactOptional(z.string()),
  level: z.enum(FINDING_LEVELS),
  pair: z.string(),
  fault: z.exactOptional(z.enum(DATA_FAULT_NAMES)),
  columns: z.array(z.string()).readonly(),
});

export type NamesByPair = Stored<typeof namesByPair>;
const namesByPair = z.record(z.string(), z.array(z.string()).readonly());

export interface Recheck extends Stored<typeof recheck> {}
export const recheck = recordingFacts
  .pick({ working: true, hosts: true })
  .extend({
    id: z.string().describe('the id or alias of the finding that is checked'),
    occurrences: z.array(earlierOccurrence).readonly().describe('where it has shown'),
    changed: z.exactOptional(
      namesByPair.describe('for each pair, what its requests change one after the other'),
    ),
    changedTwice: z.exactOptional(
      namesByPair.describe(
        'for each request with itself, what the second of two requests changes again',
      ),
    ),
    others: z
      .array(earlierOccurrence)
      .readonly()
      .describe('the other findings of those pairs, which the fix need not have removed'),
  })
  .describe('with `--recheck`: what the earlier test has found');
